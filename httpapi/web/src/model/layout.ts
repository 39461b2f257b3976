// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { sortedGroups } from "./collections";
import { rackName } from "./place";
import type { Row } from "./row";

export interface Point {
  x: number;
  y: number;
}
export interface Size {
  width: number;
  height: number;
}

/** A block of cells, filled line by line. */
export interface Rack extends Point {
  name: string;
  rows: Row[];
  /** The index of each row, so that a frame need not touch 50,000 objects. */
  indexes: number[];
}

/** The floor plan, in CSS pixels of the map at zoom 1. */
export interface Layout {
  halls: (Point & { name: string })[];
  racks: Rack[];
  cell: Size;
  columns: number;
  lines: number;
}

/** The space between racks, in cells. */
export const RACK_GAP = { x: 0.7, y: 1 };

const MARGIN = 16;
const HALL_HEADING = 20;
const MAX_CELL = { width: 72, height: 48 };
/** Larger racks, and nodes without a rack, are cut into blocks. */
const MAX_RACK = 64;
const BLOCK = 40;
/** With more sites than this, their headings would leave no room for cells. */
const MAX_HALLS = 16;

function racksOf(rows: Row[], nameOf: (row: Row) => string): Rack[] {
  return sortedGroups(rows, nameOf).flatMap(([name, members]) => {
    members.sort((a, b) => a.unit - b.unit);
    const size = members.length > MAX_RACK ? BLOCK : MAX_RACK;
    return Array.from({ length: Math.ceil(members.length / size) }, (_, n) => {
      const rows = members.slice(n * size, (n + 1) * size);
      return { name, rows, indexes: rows.map((row) => row.index), x: 0, y: 0 };
    });
  });
}

function hallsOf(rows: Row[]) {
  const sites = sortedGroups(rows, (row) => row.site);
  if (sites.length > MAX_HALLS) return [{ name: "", racks: racksOf(rows, rackName) }];
  return sites.map(([name, members]) => ({ name, racks: racksOf(members, (row) => row.rack) }));
}

/** Finds the number of racks side by side that gives the largest cells. Cells are stretched to fill the room. */
function bestFit(racksByHall: number[], pitch: Size, room: Size) {
  let best = { across: 1, cell: { width: 0, height: 0 } };
  for (let across = Math.max(...racksByHall); across >= 1; across--) {
    const down = racksByHall.reduce((sum, racks) => sum + Math.ceil(racks / across), 0);
    const width = Math.min(MAX_CELL.width, room.width / (across * pitch.width - RACK_GAP.x));
    const height = Math.min(MAX_CELL.height, room.height / (down * pitch.height));
    const cell = { width: Math.min(width, height * 1.6), height: Math.min(height, width / 0.8) };
    if (cell.width * cell.height > best.cell.width * best.cell.height) best = { across, cell };
  }
  return best;
}

/** Arranges the rows in racks, and the racks in one band for each site, so that all fit into the given size. */
export function layOut(rows: Row[], size: Size): Layout {
  const halls = hallsOf(rows);
  const racks = halls.flatMap((hall) => hall.racks);
  const largest = racks.reduce((most, rack) => Math.max(most, rack.rows.length), 1);
  const columns = Math.min(4, largest);
  const lines = Math.ceil(largest / columns);
  const pitch = { width: columns + RACK_GAP.x, height: lines + RACK_GAP.y };
  const headings = halls.filter((hall) => hall.name).length * HALL_HEADING;
  const room = { width: Math.max(50, size.width - 2 * MARGIN), height: Math.max(50, size.height - 1.5 * MARGIN - headings) };
  const { across, cell } = bestFit(
    halls.map((hall) => hall.racks.length),
    pitch,
    room,
  );

  const layout: Layout = { halls: [], racks, cell, columns, lines };
  let top = MARGIN / 2;
  for (const hall of halls) {
    if (hall.name) {
      top += HALL_HEADING;
      layout.halls.push({ name: hall.name, x: MARGIN, y: top });
    }
    hall.racks.forEach((rack, n) => {
      rack.x = MARGIN + (n % across) * pitch.width * cell.width;
      rack.y = top + (Math.floor(n / across) * pitch.height + RACK_GAP.y) * cell.height;
    });
    top += Math.ceil(hall.racks.length / across) * pitch.height * cell.height;
  }
  return layout;
}
