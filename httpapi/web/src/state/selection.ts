// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { computed, signal } from "@preact/signals";
import type { Row } from "../model/row";
import { subset } from "./derived";

/** The selection that the map and the table share. It may still hold deleted nodes. */
export const selection = signal<ReadonlySet<Row>>(new Set());

const existing = subset(() => {
  const chosen = selection.value;
  return (row) => chosen.has(row);
});

/** The selected nodes that exist, by name. */
export const selected = computed(() => (selection.value.size ? existing.value : []));

/** Adds nodes to the selection or removes them. */
export function select(changed: Row[], on: boolean) {
  const next = new Set(selection.value);
  for (const row of changed) {
    if (on) next.add(row);
    else next.delete(row);
  }
  selection.value = next;
}

/** Reports whether there are nodes and all are selected. */
export function allSelected(some: Row[]): boolean {
  const chosen = selection.value;
  return some.length > 0 && some.every((row) => chosen.has(row));
}

/** Selects nodes, or deselects them if all are selected. */
export const toggle = (some: Row[]) => select(some, !allSelected(some));

/** Replaces the selection. */
export function selectOnly(only: Row[]) {
  selection.value = new Set(only);
}
