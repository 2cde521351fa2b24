/**
 * The state panels that use HTML instead of SVG: quorum counters, tables, outlines and shard
 * owners.
 */
import type { VNode } from 'preact';
import type {
  DataCell,
  DataTable,
  QuorumCounters,
  ShardOwners,
  Tree,
  TreeItem,
} from '../../../../framework/pack/panels.ts';
import { styleClass } from '../drawing.ts';
import { markClass, type PanelProps } from './panel-props.ts';

/** A row heading of at most this many characters is not broken into lines. */
const SHORT_ID = 10;

export function Empty(): VNode {
  return <p class="dim is-empty">Nothing yet.</p>;
}

export function QuorumPanel({ content, highlights, named }: PanelProps<QuorumCounters>): VNode {
  if (content.counters.length === 0)
    return <p class="dim is-empty">{content.note ?? 'No count to show.'}</p>;
  return (
    <>
      {content.counters.map(({ label, members, yes, no = [], needed }) => {
        const count = new Set(yes).size;
        return (
          <div key={label} class={`counter${markClass(highlights, label)}`}>
            <p>
              <span>{named(label)}</span>
              <b class={count >= needed ? 'good' : 'dim'}>
                {count >= needed && '✓ '}
                {count} <span class="dim">(needs {needed})</span>
              </b>
            </p>
            <ul>
              {members.map((id) => {
                const vote = yes.includes(id) ? 'good' : no.includes(id) ? 'bad' : 'absent';
                return (
                  <li key={id} class={`badge is-${vote}`}>
                    {named(id)}
                    {{ good: ' ✓', bad: ' ✕', absent: '' }[vote]}
                  </li>
                );
              })}
            </ul>
          </div>
        );
      })}
      {content.note !== undefined && <p class="fine-print">{content.note}</p>}
    </>
  );
}

export function TablePanel(props: PanelProps<DataTable & { readonly omitted: number }>): VNode {
  const { content, highlights, named, isDown } = props;
  if (content.rows.length === 0) return <Empty />;
  const cellOf = (cell: DataCell): VNode | string => {
    if (typeof cell !== 'object' || cell === null) return named(String(cell ?? ''));
    return <span class={`badge ${styleClass(cell)}`}>{named(cell.text)}</span>;
  };
  return (
    <>
      <table class="data">
        <thead>
          <tr>
            {content.columns.map((title, i) =>
              title === '' ? <td key={i} /> : <th key={i}>{named(title)}</th>,
            )}
          </tr>
        </thead>
        <tbody>
          {content.rows.map(({ id, cells }, i) => (
            <tr key={i} class={`${isDown(id) ? 'down' : ''}${markClass(highlights, id)}`}>
              <th scope="row" class={id.length <= SHORT_ID ? 'short' : ''}>
                {named(id)}
              </th>
              {cells.map((cell, column) => (
                <td key={column}>{cellOf(cell)}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      {content.omitted > 0 && <p class="dim">{content.omitted} more rows are not shown.</p>}
    </>
  );
}

export function OutlinePanel({ content: { items }, highlights, named }: PanelProps<Tree>): VNode {
  if (items.length === 0) return <Empty />;
  const ids = new Set(items.map(({ id }) => id));
  const isRoot = ({ id, parent = id }: TreeItem): boolean => parent === id || !ids.has(parent);
  const list = (level: readonly TreeItem[]): VNode => (
    <ul>
      {level.map((item) => {
        const children = items.filter((each) => each.parent === item.id && !isRoot(each));
        return (
          <li key={item.id}>
            <p class={markClass(highlights, item.id)}>
              <span class={`badge ${styleClass(item)}`}>{named(item.label ?? item.id)}</span>{' '}
              <span class="dim">{named(item.detail ?? '')}</span>
            </p>
            {children.length > 0 && list(children)}
          </li>
        );
      })}
    </ul>
  );
  return <div class="tree">{list(items.filter(isRoot))}</div>;
}

export function ShardsPanel(props: PanelProps<ShardOwners>): VNode {
  const { content, highlights, named, isDown } = props;
  if (content.owners.length === 0) return <Empty />;
  return (
    <>
      {content.owners.map(({ id, detail = '', shards }) => (
        <div key={id} class={`owner${isDown(id) ? ' down' : ''}${markClass(highlights, id)}`}>
          <p>
            <b>{named(id)}</b> <span class="dim">{named(detail)}</span>
          </p>
          <ul>
            {shards.map((shard) => {
              const state = (shard.isInactive ? ' inactive' : '') + markClass(highlights, shard.id);
              return (
                <li key={shard.id} class={`shard ${styleClass(shard)}${state}`}>
                  <b>{named(shard.id)}</b>
                  {shard.detail !== undefined && <small>{named(shard.detail)}</small>}
                </li>
              );
            })}
          </ul>
        </div>
      ))}
    </>
  );
}
