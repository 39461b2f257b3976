// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { clamp } from "./collections";
import type { Layout, Point, Rack, Size } from "./layout";
import type { Row } from "./row";

/** Maps the layout to the screen: a point is scaled by zoom, then moved by x and y. */
export interface Camera extends Point {
  zoom: number;
}

/** The camera that shows the whole layout. */
export const FIT: Camera = { x: 0, y: 0, zoom: 1 };

const WIDEST_CELL = 160;

export const toScreen = (camera: Camera, p: Point): Point => ({ x: p.x * camera.zoom + camera.x, y: p.y * camera.zoom + camera.y });
export const toLayout = (camera: Camera, p: Point): Point => ({ x: (p.x - camera.x) / camera.zoom, y: (p.y - camera.y) / camera.zoom });

/** Moves the camera as far as the layout's edges allow. */
export function pan({ x, y, zoom }: Camera, by: Point, size: Size): Camera {
  return { zoom, x: clamp(x + by.x, size.width * (1 - zoom), 0), y: clamp(y + by.y, size.height * (1 - zoom), 0) };
}

/** Zooms around a point of the screen. */
export function zoomAt(camera: Camera, at: Point, factor: number, layout: Layout, size: Size): Camera {
  const zoom = clamp(camera.zoom * factor, 1, WIDEST_CELL / layout.cell.width);
  const fixed = toLayout(camera, at);
  return pan({ zoom, x: -fixed.x * zoom, y: -fixed.y * zoom }, at, size);
}

/** Returns the top left corner of a rack's nth cell. */
export function cellCorner({ cell, columns }: Layout, rack: Rack, n: number): Point {
  return { x: rack.x + (n % columns) * cell.width, y: rack.y + Math.floor(n / columns) * cell.height };
}

/** Returns the top left corner of a row's cell. */
export function locate(layout: Layout, row: Row): Point | undefined {
  const rack = layout.racks.find((rack) => rack.rows.includes(row));
  return rack && cellCorner(layout, rack, rack.rows.indexOf(row));
}

function overlaps(corner: Point, size: Size, a: Point, b: Point): boolean {
  return (
    corner.x <= Math.max(a.x, b.x) &&
    corner.x + size.width > Math.min(a.x, b.x) &&
    corner.y <= Math.max(a.y, b.y) &&
    corner.y + size.height > Math.min(a.y, b.y)
  );
}

/** Lists the racks that touch the rectangle between two corners. */
export function racksWithin(layout: Layout, a: Point, b: Point): Rack[] {
  const size = { width: layout.columns * layout.cell.width, height: layout.lines * layout.cell.height };
  return layout.racks.filter((rack) => overlaps(rack, size, a, b));
}

/** Lists the rows whose cells touch the rectangle between two corners. */
export function rowsWithin(layout: Layout, a: Point, b: Point): Row[] {
  return racksWithin(layout, a, b).flatMap((rack) => rack.rows.filter((_, n) => overlaps(cellCorner(layout, rack, n), layout.cell, a, b)));
}

/** Finds the closest cell in a direction. It prefers a straight line, but reaches ragged ends too. */
export function neighbour(layout: Layout, row: Row, direction: Point): Row {
  const from = locate(layout, row);
  if (!from) return row;
  let best = { row, cost: Infinity };
  for (const rack of layout.racks) {
    rack.rows.forEach((other, n) => {
      const to = cellCorner(layout, rack, n);
      const ahead = (to.x - from.x) * direction.x + (to.y - from.y) * direction.y;
      const aside = Math.abs((to.x - from.x) * direction.y + (to.y - from.y) * direction.x);
      if (ahead > 0.01 && ahead + 10 * aside < best.cost) best = { row: other, cost: ahead + 10 * aside };
    });
  }
  return best.row;
}
