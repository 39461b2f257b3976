// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { alarmOf, brief, problemOf } from "./attention";
import { compare, groupBy, sortedGroups } from "./collections";
import { rackName } from "./place";
import type { Row } from "./row";
import { STATUS_LABELS } from "./status";

/** The heading of a group of rows. */
export interface Group {
  name: string;
  rows: Row[];
}

/** A line of the node table. */
export type Line = Row | Group;

/** The table's columns, with the value that each sorts by. */
export const COLUMNS: { key: string; title: string; value?: (row: Row) => string | number }[] = [
  { key: "name", title: "Name" },
  { key: "power", title: "Power", value: (row) => row.power },
  { key: "provision", title: "Provision", value: (row) => row.provision },
  { key: "class", title: "Class", value: (row) => row.resourceClass },
  { key: "owner", title: "Owner", value: (row) => row.owner },
  { key: "conductor", title: "Conductor", value: (row) => row.conductor },
  { key: "age", title: "Confirmed", value: (row) => row.age ?? Infinity },
  { key: "note", title: "Maintenance, last error", value: noteOf },
];

/** What the table can be grouped by. */
export const GROUPINGS = new Map<string, (row: Row) => string>([
  ["rack", rackName],
  ["site", (row) => row.site],
  ["state", (row) => STATUS_LABELS[row.status]],
  ["provision", (row) => row.provision],
  ["owner", (row) => row.owner],
  ["class", (row) => row.resourceClass],
  ["conductor", (row) => row.conductor],
]);

/** Joins a node's maintenance reason and last error. Without them it names critical sensors. */
export function noteOf(row: Row): string {
  if (!row.maintenance) return row.error ? brief(row, row.error) : alarmOf(row);
  return [...new Set([row.fault || "maintenance", brief(row, row.maintenanceReason), brief(row, row.error)])].filter(Boolean).join(" · ");
}

/** Returns the rows that a line stands for. */
export const rowsOf = (line: Line) => ("rows" in line ? line.rows : [line]);

/** The order that puts failed nodes first, then the others that need attention. No column has it. */
export const FAILURES_FIRST = "failures";

const urgency = (row: Row) => (row.status === "fault" ? 0 : problemOf(row) ? 1 : 2);

/** Sorts rows that are in the order of their names. Other columns have few distinct values, so only those are compared. */
function sortRows(rows: Row[], sort: string): Row[] {
  const sign = sort.startsWith("-") ? -1 : 1;
  const value = sort === FAILURES_FIRST ? urgency : COLUMNS.find(({ key }) => key === sort.replace("-", ""))?.value;
  if (!value) return sign > 0 ? rows : [...rows].reverse();
  return [...groupBy(rows, value)].sort(([a], [b]) => sign * compare(a, b)).flatMap(([, group]) => group);
}

/** Sorts by a column's key ("-KEY" descends), then groups. Folded groups show only their heading. */
export function tableLines(rows: Row[], sort: string, grouping: string, folded: ReadonlySet<string>): Line[] {
  const sorted = sortRows(rows, sort);
  const keyOf = GROUPINGS.get(grouping);
  if (!keyOf) return sorted;
  return sortedGroups(sorted, keyOf).flatMap(([name, rows]) => [{ name, rows }, ...(folded.has(name) ? [] : rows)]);
}
