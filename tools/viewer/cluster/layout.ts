/** Computes where the nodes of the cluster view are drawn. All lengths are in px. */
import type { Layout } from '../../../framework/pack/cluster-view.ts';

export interface Point {
  readonly x: number;
  readonly y: number;
}

export interface Box extends Point {
  readonly width: number;
  readonly height: number;
}

/** The centre and radius of a node. */
export interface Place extends Point {
  readonly radius: number;
  /** True if the node's caption is drawn above it instead of below, to stay clear of arrows. */
  readonly isCaptionAbove?: boolean;
  /**
   * The maximum width in px at which this node's caption does not touch its neighbours' captions.
   */
  readonly captionWidth?: number;
}

/** The properties of a node that determine its position in the diagram. */
export interface Placeable {
  readonly id: string;
  readonly group?: string | undefined;
  /** The server's position in a replication chain, if it is in one. */
  readonly place?: number | undefined;
}

export interface Arrangement {
  /** The size of the diagram. It exceeds the requested size if the nodes would not fit. */
  readonly width: number;
  readonly height: number;
  readonly places: ReadonlyMap<string, Place>;
  readonly boxes: readonly (Box & { readonly title: string })[];
  /** The IDs of the servers from head to tail, if the system uses chain replication. */
  readonly chain: readonly string[];
}

const MAX_RADIUS = 41;
const MIN_RADIUS = 20;
const CLIENT_RADIUS = 21;
/**
 * The height of the bottom row, which holds the clients. `TOP_ROW` is the minimum height of the top
 * row, which holds the servers that belong to no replica group.
 */
const CLIENT_ROW = 84;
const TOP_ROW = 112;
/**
 * Extra space at the bottom of a diagram without clients, in px. It leaves room for the text that a
 * lesson may attach to one of the lowest servers.
 */
const NOTE_ROW = 14;
/** The space around a node, in px, for its caption and the arc that shows its timer. */
const MARGIN = 36;
const CLIENT_GAP = 44;
/** Keeps the wall of a partition around one of the lowest servers clear of the clients. */
const MIN_CLIENT_GAP = 9;
const TITLE = 22;
const GAP = 14;

type Places = [string, Place][];

/** Computes the position of every node. The diagram is enlarged if the nodes do not fit in it. */
export function arrange(
  layout: Layout,
  servers: readonly Placeable[],
  clients: readonly Placeable[],
  size: Pick<Box, 'width' | 'height'>,
): Arrangement {
  for (let scale = 1; ; scale *= 1.12) {
    const [width, height] = [size.width * scale, size.height * scale];
    const bottom = clients.length > 0 ? CLIENT_ROW : NOTE_ROW;
    // If there is room, leave a gap for the arrows between the clients and the lowest servers.
    const hasGap = layout === 'ring' && clients.length > 0 && servers.length <= 5;
    const gap = height > 480 ? CLIENT_GAP : MIN_CLIENT_GAP;
    const arranged = arrangeServers(layout, servers, {
      x: 0,
      y: 0,
      width,
      height: height - bottom - (hasGap ? gap : 0),
    });
    const fits = arranged.places.every(([, { radius }]) => radius >= MIN_RADIUS);
    if (!(fits && width >= clients.length * 64) && scale < 4) continue;
    const clientRow = { x: 0, y: height - bottom - 8, width, height: bottom };
    const places = new Map([
      ...arranged.places,
      ...placeClients(clients, clientRow, arranged.boxes),
    ]);
    return { ...arranged, width, height, places };
  }
}

/** Places the clients in a row. If there is room, each client goes below its group of servers. */
function placeClients(
  clients: readonly Placeable[],
  area: Box,
  boxes: Arrangement['boxes'],
): Places {
  const below = boxes.flatMap(({ title, x, width }) => {
    const own = idsOf(clients.filter(({ group }) => group === title));
    return row(own, { ...area, x, width }, CLIENT_RADIUS, 170);
  });
  const fits =
    below.length === clients.length && below.every(([, { radius }]) => radius === CLIENT_RADIUS);
  return fits ? below : row(idsOf(clients), area, CLIENT_RADIUS, 170);
}

function arrangeServers(
  layout: Layout,
  servers: readonly Placeable[],
  area: Box,
): Pick<Arrangement, 'boxes' | 'chain'> & { readonly places: Places } {
  const inside = servers.filter(({ group, place }) =>
    layout === 'chain' ? place !== undefined : layout !== 'ring' && group !== undefined,
  );
  if (layout !== 'chain' && inside.length === 0) {
    // With only one or two servers, use the upper part of the area. This leaves room below for the
    // messages between the servers and the clients.
    const height = servers.length <= 2 ? area.height * 0.6 : area.height;
    return { places: ring(idsOf(servers), { ...area, height }), boxes: [], chain: [] };
  }
  const outside = idsOf(servers.filter((server) => !inside.includes(server)));
  const top = outside.length > 0 ? Math.max(TOP_ROW, area.height * 0.24) : 0;
  const above = row(outside, { ...area, y: 8, height: top }, 30, 260, true);
  const rest = { ...area, y: top, height: area.height - top };
  if (layout === 'chain') {
    const chain = idsOf(inside.toSorted((a, b) => a.place! - b.place!));
    return { places: [...above, ...row(chain, rest, MAX_RADIUS, 230)], boxes: [], chain };
  }
  const groups = [...Map.groupBy(inside, ({ group }) => group!)];
  const columns = layout === 'regions' ? groups.length : columnsFor(groups.length, rest);
  // If there is only one replica group and other servers are drawn above it, put the group's
  // members in a row. No member then hides the arrows from the servers above to another member.
  const isRow = groups.length === 1 && outside.length > 0 && inside.length <= 5;
  const isFlat = isRow || groups.every(([, members]) => members.length === 1);
  const cells = grid(groups.length, columns, rest, isFlat ? 200 : layout === 'regions' ? 600 : 400);
  const places = groups.flatMap(([, members], i) => {
    const cell = cells[i]!;
    // In a low box, smaller nodes leave room for its title above them, and their captions below.
    const rowRadius = Math.min(MAX_RADIUS, cell.height / 2 - TITLE - 8);
    if (isRow) return row(idsOf(members), cell, rowRadius, 230);
    const isPair = members.length === 2 && groups.length > 1 && cell.height > 200;
    if (isPair || (members.length > 1 && cell.width < cell.height / 2))
      return column(idsOf(members), cell);
    return ring(idsOf(members), {
      ...cell,
      y: cell.y + TITLE * 0.8,
      height: cell.height - TITLE * 0.8,
    });
  });
  const boxes = groups.map(([title], i) => ({ ...cells[i]!, title }));
  return { places: [...above, ...places], boxes, chain: [] };
}

function idsOf(servers: readonly Placeable[]): string[] {
  return servers.map(({ id }) => id);
}

/** Returns how many columns a grid of `count` squares needs for the squares to be largest. */
function columnsFor(count: number, { width, height }: Box): number {
  const side = (columns: number): number =>
    Math.min(width / columns, height / Math.ceil(count / columns));
  const choices = Array.from({ length: count }, (_, i) => i + 1);
  return choices.reduce((best, columns) => (side(columns) >= side(best) ? columns : best));
}

function grid(count: number, columns: number, area: Box, maxHeight: number): Box[] {
  const rows = Math.ceil(count / columns);
  const [width, height] = [area.width / columns, Math.min(area.height / rows, maxHeight)];
  const top = area.y + (area.height - height * rows) / 2;
  return Array.from({ length: count }, (_, i) => {
    const line = Math.floor(i / columns);
    const indent = (columns - Math.min(columns, count - line * columns)) / 2;
    return {
      x: area.x + (indent + (i % columns)) * width + GAP / 2,
      y: top + line * height + GAP / 2,
      width: width - GAP,
      height: height - GAP,
    };
  });
}

function row(
  ids: readonly string[],
  area: Box,
  maxRadius: number,
  maxStep: number,
  isCaptionAbove: boolean = false,
): Places {
  const step = Math.min(maxStep, area.width / ids.length);
  const radius = Math.min(maxRadius, step * 0.33);
  const y = area.y + area.height / 2;
  return ids.map((id, i) => {
    const x = area.x + area.width / 2 + (i - (ids.length - 1) / 2) * step;
    return [id, { x, y, radius, isCaptionAbove, captionWidth: ids.length > 1 ? step - 6 : 220 }];
  });
}

/** Stacks nodes vertically in a zigzag, so that the arrows between them do not overlap. */
function column(ids: readonly string[], area: Box): Places {
  const step = (area.height - TITLE) / ids.length;
  const radius = Math.min(34, step * 0.28, area.width * 0.26);
  const sway = area.width * (ids.length > 2 ? 0.14 : 0.1);
  return ids.map((id, i) => {
    const x = area.x + area.width / 2 + (i % 2 === 0 ? -sway : sway);
    return [id, { x, y: area.y + TITLE + (i + 0.38) * step, radius, captionWidth: area.width }];
  });
}

/** Places nodes clockwise on an ellipse, starting at the top. */
function ring(ids: readonly string[], area: Box): Places {
  const count = ids.length;
  if (count === 1 || (count === 2 && area.width > area.height * 0.8)) {
    return row(
      ids,
      area,
      Math.min(MAX_RADIUS, area.height / 2 - MARGIN / 2),
      320,
      area.height > 170,
    );
  }
  // With an even number of nodes, rotate the ring by half a step, so that no node is at the very
  // bottom, directly above the clients.
  const first = count % 2 === 0 && count > 2 ? -0.5 : 0;
  const angles = ids.map((_, i) => (2 * Math.PI * (first + i)) / count);
  const rise = Math.cos(angles[0]!);
  // Find how far down the lowest node is. It need not be at the very bottom of the ellipse.
  const depth = Math.max(...angles.map((angle) => -Math.cos(angle)));
  const reach = Math.max(0.5, ...angles.map(Math.sin));
  const radius = Math.min(MAX_RADIUS, (Math.min(area.width, area.height) * 0.85) / (count + 4));
  const fitX = (area.width / 2 - radius - MARGIN * 0.7) / reach;
  const fitY = (area.height - 2 * (radius + MARGIN)) / (rise + depth);
  const [radiusX, radiusY] = [Math.min(fitX, fitY * 1.8, 320), Math.min(fitY, fitX * 1.15, 250)];
  const centerY = area.y + area.height / 2 + (radiusY * (rise - depth)) / 2;
  return ids.map((id, i) => {
    const x = area.x + area.width / 2 + radiusX * Math.sin(angles[i]!);
    const y = centerY - radiusY * Math.cos(angles[i]!);
    return [id, { x, y, radius, isCaptionAbove: Math.cos(angles[i]!) > 0.55 }];
  });
}
