// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { Point } from "../model/layout";
import { nodeHref } from "../model/route";
import { filter } from "../state/fields";
import { go } from "../state/route";
import { select, selectOnly, toggle } from "../state/selection";
import { band, cursor, hover, panBy, rowsAt, zoomBy } from "./view";

/** A pointer that moves less than this many pixels clicks. */
const CLICK_RADIUS = 4;

const pointers = new Map<number, Point>();
let press = { at: { x: 0, y: 0 }, selects: false, dragged: false };

const pointOf = (event: MouseEvent): Point => ({ x: event.offsetX, y: event.offsetY });
const distance = (a: Point, b: Point) => Math.hypot(a.x - b.x, a.y - b.y);

function release(event: PointerEvent) {
  pointers.delete(event.pointerId);
  band.value = undefined;
}

/** The canvas's handlers for mouse, pen and touch. */
export const gestures = {
  onPointerDown(event: PointerEvent) {
    if (event.button !== 0) return;
    (event.target as Element).setPointerCapture(event.pointerId);
    pointers.set(event.pointerId, pointOf(event));
    press = { at: pointOf(event), selects: event.shiftKey, dragged: pointers.size > 1 };
  },

  onPointerMove(event: PointerEvent) {
    const at = pointOf(event);
    const last = pointers.get(event.pointerId);
    const [row] = last ? [] : rowsAt(at);
    hover.value = row && { row, at };
    if (!last) return;
    press.dragged ||= distance(at, press.at) > CLICK_RADIUS;
    if (!press.dragged) return;
    const otherFinger = [...pointers.values()].find((point) => point !== last);
    pointers.set(event.pointerId, at);
    if (otherFinger) zoomBy(distance(at, otherFinger) / Math.max(1, distance(last, otherFinger)), otherFinger);
    else if (press.selects) band.value = [press.at, at];
    else panBy({ x: at.x - last.x, y: at.y - last.y });
  },

  onPointerUp(event: PointerEvent) {
    if (!pointers.has(event.pointerId)) return;
    if (band.value) select(rowsAt(...band.value).filter(filter.value.matches), true);
    release(event);
    if (press.dragged) return;
    const clicked = rowsAt(press.at);
    cursor.value = clicked[0];
    if (press.selects) toggle(clicked);
    else selectOnly(clicked);
  },

  onPointerCancel: release,

  onPointerLeave() {
    hover.value = undefined;
  },

  onDblClick(event: MouseEvent) {
    const [row] = rowsAt(pointOf(event));
    if (row) go(nodeHref(row.uuid));
  },

  onWheel(event: WheelEvent) {
    event.preventDefault();
    // A pinch on a touchpad arrives as small steps with Ctrl.
    zoomBy(Math.exp(-event.deltaY * (event.ctrlKey ? 0.01 : 0.002)), pointOf(event));
  },
};
