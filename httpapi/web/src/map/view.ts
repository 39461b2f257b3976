// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { computed, signal } from "@preact/signals";
import { problemOf } from "../model/attention";
import { COLOUR_MODES } from "../model/colouring";
import { FIT, locate, neighbour, pan, rowsWithin, toLayout, toScreen, zoomAt } from "../model/geometry";
import { layOut, type Point } from "../model/layout";
import type { Row } from "../model/row";
import { colouringBy, matching, subset } from "../state/derived";
import { roster, rows } from "../state/fleet";
import { palette } from "../state/preferences";
import { selected } from "../state/selection";
import { chosen } from "../ui/Choice";
import { emphasize, inksOf, pixelOf } from "./inks";
import type { Scene } from "./scene";

// The map's state lives outside its components, so that it is the same after a visit to a node.

export const size = signal({ width: 0, height: 0 });
export const camera = signal(FIT);

/** The cell that the keyboard is on. */
export const cursor = signal<Row | undefined>(undefined);

/** The cell that the tooltip describes, and where on the screen. */
export const hover = signal<{ row: Row; at: Point } | undefined>(undefined);

/** The corners of the rectangle that is being dragged. */
export const band = signal<[Point, Point] | undefined>(undefined);

export const colouring = colouringBy(() => chosen("colour", COLOUR_MODES));

const layout = computed(() => layOut(roster.value, size.value));
const emphasis = computed(() => emphasize(rows.value.length, matching.value, selected.value));

/** The nodes that need attention. */
export const troubled = subset(() => (row) => problemOf(row) !== "");

// An overdue node has a colour of its own.
const flags = computed(() => {
  const flagged = new Uint8Array(roster.value.length);
  for (const row of troubled.value) flagged[row.index] = Number(!row.overdue);
  return flagged;
});

const categories = computed(() => colouring.value.categories);
const inks = computed(() => ({
  small: inksOf(categories.value, palette.value, 0.7),
  large: inksOf(categories.value, palette.value, 0),
  background: pixelOf(palette.value("--bg")),
  flag: pixelOf(palette.value("--s-fault")),
  frame: pixelOf(palette.value("--accent")),
}));

export const scene = computed((): Scene => ({
  layout: layout.value,
  size: size.value,
  colouring: colouring.value,
  emphasis: emphasis.value,
  flags: flags.value,
  inks: inks.value,
  cursor: cursor.value,
  palette: palette.value,
}));

/** Lists the nodes under a point or a rectangle of the screen. */
export const rowsAt = (a: Point, b = a) => rowsWithin(layout.value, toLayout(camera.value, a), toLayout(camera.value, b));

/** Moves the map by pixels of the screen. */
export function panBy(by: Point) {
  camera.value = pan(camera.value, by, size.value);
}

/** Zooms around a point of the screen, by default the described cell or the centre. */
export function zoomBy(factor: number, at = hover.value?.at ?? { x: size.value.width / 2, y: size.value.height / 2 }) {
  if (rows.value.length) camera.value = zoomAt(camera.value, at, factor, layout.value, size.value);
}

/** Shows the whole fleet. */
export function fit() {
  camera.value = FIT;
  hover.value = undefined;
}

/** Puts the cursor on a node and brings it into view. */
export function pointAt(row: Row | undefined) {
  const corner = row && locate(layout.value, row);
  cursor.value = corner && row;
  if (!corner) return;
  const centre = { x: corner.x + layout.value.cell.width / 2, y: corner.y + layout.value.cell.height / 2 };
  const { x, y } = toScreen(camera.value, centre);
  const { width, height } = size.value;
  if (x < 0 || y < 0 || x > width || y > height) panBy({ x: width / 2 - x, y: height / 2 - y });
  hover.value = { row, at: toScreen(camera.value, centre) };
}

/** Moves the cursor by one cell. */
export function moveCursor(direction: Point) {
  pointAt(cursor.value ? neighbour(layout.value, cursor.value, direction) : matching.value[0]);
}
