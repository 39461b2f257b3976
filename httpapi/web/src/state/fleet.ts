// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { batch, signal } from "@preact/signals";
import { serverNow } from "../api/http";
import type { Allocation, Change } from "../api/types";
import { bmcOf } from "../model/bmc";
import { compareNames } from "../model/collections";
import { type Fields, type Fleet, idOf, nodeReader } from "../model/columns";
import { machineOf } from "../model/hardware";
import { describeChange, type RecentLine, recordChange } from "../model/recent";
import { NO_CAUSES, Row } from "../model/row";
import { throttled } from "./throttle";

/** A merge reads this many nodes between two frames. */
const MERGE_STEP = 1000;

/** All nodes by name. The array is replaced whenever any of them has changed. */
export const rows = signal<Row[]>([]);

/** The same nodes, but replaced only when one is added, removed, renamed or moved. */
export const roster = signal<Row[]>([]);

/** The same nodes, but replaced only with the roster or when an owner or conductor changes. */
export const assignments = signal<Row[]>([]);

/** The number of the latest update and the rows that it changed. Without them, any row may have changed. */
export const lastUpdate = signal<{ serial: number; changed?: Row[] }>({ serial: 0 });

/** Whether the fleet has been read. */
export const loaded = signal(false);

/** The latest changes of state, newest first. */
export const recent = signal<RecentLine[]>([]);

const nothingPending = () => ({ changed: [] as Row[], roster: false, assignments: false, recent: false });
let pending = nothingPending();
const recentLines: RecentLine[] = [];

// The first paint needs no lookup by UUID, so the index is built on first use.
let index: Map<string, Row> | undefined;

function byID(): Map<string, Row> {
  if (!index) {
    index = new Map();
    for (const row of roster.peek()) index.set(row.id, row);
  }
  return index;
}

/** Finds a node by UUID or name. A component that calls it renders again when the fleet changes. */
export function findRow(id: string): Row | undefined {
  const all = rows.value;
  return byID().get(idOf(id)) ?? all.find((row) => row.name === id);
}

/** Shows the pending changes to the pages. */
function publish(newRoster = pending.roster ? [...byID().values()] : undefined) {
  const published = pending;
  pending = nothingPending();
  batch(() => {
    if (newRoster) {
      newRoster.sort((a, b) => compareNames(a.name, b.name)).forEach((row, n) => (row.index = n));
      roster.value = newRoster;
    }
    rows.value = roster.value.slice();
    lastUpdate.value = { serial: lastUpdate.value.serial + 1, changed: newRoster ? undefined : published.changed };
    if (newRoster || published.assignments) assignments.value = rows.value;
    if (published.recent) recent.value = recentLines.slice();
    loaded.value = true;
  });
}

const publishSoon = throttled(publish);

/** Changes a row and remembers it for the next update. */
function change(row: Row, apply: () => void) {
  const { owner, conductor } = row;
  apply();
  pending.changed.push(row);
  pending.assignments ||= row.owner !== owner || row.conductor !== conductor;
}

/** Replaces the fleet. Nodes that are still there keep their rows, and so stay selected. */
export function replaceFleet(fleet: Fleet) {
  const previous = loaded.value ? byID() : undefined;
  const read = nodeReader(fleet);
  const all: Row[] = [];
  for (let n = 0; n < fleet.count; n++) {
    const fields = read(n);
    const row = previous?.get(fields.id) ?? new Row(fields.id);
    row.update(fields);
    row.bmc = undefined;
    all.push(row);
  }
  index = undefined;
  publish(all);
}

/** Merges more columns into the known rows, in steps that leave time for frames. */
export async function mergeColumns(fleet: Fleet, merge: (row: Row, fields: Fields) => void) {
  const read = nodeReader(fleet);
  for (let n = 0; n < fleet.count; n++) {
    // A hidden tab has no frames, and its timers are slow.
    if (n % MERGE_STEP === MERGE_STEP - 1 && !document.hidden) await new Promise((resolve) => setTimeout(resolve));
    const fields = read(n);
    const row = byID().get(fields.id);
    if (row) change(row, () => merge(row, fields));
  }
  publish();
}

/** Gives each row the name of its allocation. */
export function mergeAllocations(allocations: Allocation[]) {
  const names = new Map(allocations.map(({ node_uuid, name, uuid }) => [idOf(node_uuid ?? ""), name ?? uuid]));
  for (const row of roster.peek()) {
    const name = names.get(row.id) ?? "";
    if (name !== row.allocation) change(row, () => (row.allocation = name));
  }
  if (pending.changed.length) publish();
}

/** Gives each row one of its lists of causes, which are listed by the nodes' names. */
export function mergeCauses(list: "causes" | "alarms" | "unacknowledged", causesOf: Map<string, string[]>) {
  const same = (a: readonly string[], b: readonly string[]) => a === b || a.join() === b.join();
  for (const row of roster.peek()) {
    const causes = causesOf.get(row.name) ?? NO_CAUSES;
    if (!same(causes, row[list])) change(row, () => (row[list] = causes));
  }
  if (pending.changed.length) publish();
}

/** Applies changes of nodes from the watch. Pages see them in batches. */
export function applyNodeChanges(changes: Change[]) {
  for (const { uuid, fields = {}, removed } of changes) {
    const id = idOf(uuid);
    const row = byID().get(id) ?? new Row(id);
    const before = { provision: row.provision, keptOff: row.keptOff, held: row.held, power: row.power };
    if (removed) byID().delete(id);
    else byID().set(id, row);
    change(row, () => {
      if (removed || row.update(fields)) pending.roster = true;
      row.bmc = bmcOf(fields);
      row.machine = machineOf(fields);
    });
    const text = removed ? "deleted" : describeChange(before, row);
    if (!text || !row.name) continue;
    recordChange(recentLines, row, text, serverNow());
    pending.recent = true;
  }
  if (changes.length) publishSoon();
}
