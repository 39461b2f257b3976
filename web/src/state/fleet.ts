// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { batch, computed, signal } from "@preact/signals";
import { serverNow } from "../api/http";
import type { NodeChange } from "../api/types";
import { compareNames } from "../model/collections";
import { eachNode, type Fleet } from "../model/columns";
import { compileFilter } from "../model/filter";
import { type PlaceFields, Row } from "../model/row";
import { describeChange } from "../model/status";
import { query } from "./route";

const PUBLISH_MS = 100;
const RECENT_CHANGES = 12;

/** All nodes by name. The array is replaced whenever any of them has changed. */
export const rows = signal<Row[]>([]);

/** The same nodes, but replaced only when one is added, removed, renamed or moved. */
export const roster = signal<Row[]>([]);

/** Whether the fleet has been read. */
export const loaded = signal(false);

/** The latest changes of state, newest first. */
export const recent = signal<{ time: number; row: Row; text: string }[]>([]);

/** The compiled filter. */
export const filter = computed(() => compileFilter(query.value));

/** The nodes that pass the filter. */
export const matching = computed(() => (query.value ? rows.value.filter(filter.value.matches) : rows.value));

let byUUID = new Map<string, Row>();
let rosterChanged = false;
let unpublished: typeof recent.value = [];
let timer = 0;

/** Finds a node by UUID or name. A component that calls it renders again when the fleet changes. */
export function findRow(id: string): Row | undefined {
  const all = rows.value;
  return byUUID.get(id) ?? all.find((row) => row.name === id);
}

function publish() {
  clearTimeout(timer);
  timer = 0;
  batch(() => {
    if (rosterChanged) {
      const sorted = [...byUUID.values()].sort((a, b) => compareNames(a.name, b.name));
      sorted.forEach((row, index) => (row.index = index));
      roster.value = sorted;
    }
    rows.value = roster.value.slice();
    if (unpublished.length) recent.value = [...unpublished.reverse(), ...recent.value].slice(0, RECENT_CHANGES);
    loaded.value = true;
  });
  rosterChanged = false;
  unpublished = [];
}

/** Replaces the fleet. Nodes that are still there keep their rows, and so stay selected. */
export function replaceFleet(fleet: Fleet, places: PlaceFields) {
  const previous = byUUID;
  byUUID = new Map();
  eachNode(fleet, (uuid, field) => {
    const row = previous.get(uuid) ?? new Row(uuid);
    row.update(field, places);
    byUUID.set(uuid, row);
  });
  rosterChanged = true;
  publish();
}

/** Merges columns that change without a commit into the known rows. */
export function mergeColumns(fleet: Fleet, merge: (row: Row, field: (name: string) => unknown) => void) {
  eachNode(fleet, (uuid, field) => {
    const row = byUUID.get(uuid);
    if (row) merge(row, field);
  });
  publish();
}

/** Applies a message of the watch. Pages see the changes in batches. */
export function applyChanges(changes: NodeChange[], places: PlaceFields) {
  for (const { uuid, fields = {}, removed } of changes) {
    const row = byUUID.get(uuid) ?? new Row(uuid);
    const before = { provision: row.provision, maintenance: row.maintenance, power: row.power };
    if (removed) byUUID.delete(uuid);
    else byUUID.set(uuid, row);
    if (removed || row.update((name) => fields[name], places)) rosterChanged = true;
    const text = removed ? "deleted" : describeChange(before, row);
    if (text && row.name) unpublished.push({ time: serverNow(), row, text });
  }
  if (changes.length) timer ||= setTimeout(publish, PUBLISH_MS);
}
