/** Draws the data of a PageRank job: each page's links and rank, and the workers that hold them. */
import type { ClusterState, DataCell, DataTable, Panel } from '../../framework/authoring/index.ts';
import type { Pair } from './contract.ts';

/** A partition that a worker has computed. The viewer receives it under the name `partition`. */
export interface RevealedPartition {
  /** The ID of the RDD, such as `c0.0/links`. */
  readonly rdd: string;
  /** True if the records reached the worker in a shuffle. */
  readonly isShuffled: boolean;
  readonly records: readonly Pair[];
}

/** One record of the job, and where it was computed. */
interface PlacedRecord {
  /** The name of the RDD within its job, such as `links`. */
  readonly rdd: string;
  readonly isShuffled: boolean;
  readonly page: number;
  readonly value: readonly number[];
  readonly worker: string;
}

/** Matches the RDDs whose records are links, including the copies that a join shuffles. */
const LINKS = /^(file|links|join\d-in0)$/;

const pageName = (page: number): string => `P${page + 1}`;

/** Returns a badge in the colour of a worker. */
function badge(text: string, worker: string): DataCell {
  return { text, color: 1 + Number(worker.slice(1)) };
}

function readPages({ servers }: ClusterState): DataTable {
  const all = servers.flatMap((server) =>
    server.revealed<RevealedPartition>('partition').flatMap(({ rdd, isShuffled, records }) =>
      records.map(([page, value]): PlacedRecord => {
        return { rdd: rdd.slice(rdd.indexOf('/') + 1), isShuffled, page, value, worker: server.id };
      }),
    ),
  );
  const pages = all.filter(({ rdd }) => rdd === 'file').toSorted((a, b) => a.page - b.page);
  const rows = pages.map((read) => {
    const own = all.filter(({ page }) => page === read.page);
    const { worker } = own.find(({ rdd }) => rdd === 'links') ?? read;
    const shuffles = own.filter(({ rdd, isShuffled }) => isShuffled && LINKS.test(rdd)).length;
    const rounds = own.map(({ rdd }) => rdd).filter((rdd) => /^ranks\d$/.test(rdd));
    const latest = rounds.toSorted().at(-1);
    // A page has several ranks if its votes were not brought together.
    const ranks = own.filter(({ rdd }) => rdd === latest);
    const rankText = ranks.map((rank) => `${rank.value[0]!.toFixed(2)} on ${rank.worker}`);
    const rank: DataCell =
      ranks.length === 1
        ? badge(rankText[0]!, ranks[0]!.worker)
        : ranks.length === 0
          ? ''
          : { text: rankText.join(', '), tone: 'bad' };
    const targets = [...new Set(read.value)].map(pageName);
    const links = badge(`${targets.join(' ')} on ${worker}`, worker);
    return { id: pageName(read.page), cells: [links, `${shuffles}×`, rank] };
  });
  return { columns: ['page', 'links to', 'links shuffled', 'rank'], rows };
}

export const pagesPanel: Panel = {
  kind: 'table',
  title: 'Pages',
  caption: "A join needs a page's links and its rank on one worker. Each worker has a colour.",
  isForLessons: true,
  read: readPages,
};
