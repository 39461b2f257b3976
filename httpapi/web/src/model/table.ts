// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { brief, problemOf } from "./attention";
import { compare, compareNames, groupBy, sortedGroups } from "./collections";
import { type Field, findField, readerOf } from "./fields";
import { HEALTH_FIELD, HEALTHS } from "./health";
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

/** A column of the table. */
export interface Column {
  key: string;
  title: string;
  /** The value that it sorts by. Without one, the rows stay in the order of their names. */
  value?: (row: Row) => string | number;
  /** The field of the conductor's list that it shows as text. The dashboard's own columns have none. */
  field?: Field;
}

/** The columns that show more than a field's text. Each stands for the field that it names as well. */
const OWN_COLUMNS: (Column & { replaces?: string })[] = [
  { key: "name", title: "Name", replaces: "name" },
  { key: "power", title: "Power", replaces: "power_state", value: (row) => row.power },
  { key: "provision", title: "Provision", replaces: "provision_state", value: (row) => row.provision },
  { key: "health", title: "Health", replaces: HEALTH_FIELD, value: (row) => HEALTHS.indexOf(row.health ?? "unknown") },
  { key: "class", title: "Class", replaces: "resource_class", value: (row) => row.resourceClass },
  { key: "owner", title: "Owner", replaces: "owner", value: (row) => row.owner },
  { key: "conductor", title: "Conductor", value: (row) => row.conductor },
  { key: "age", title: "Confirmed", value: (row) => row.age ?? Infinity },
  { key: "note", title: "Maintenance, error, problems", value: noteOf },
];

/** The keys of the columns of a table whose address names none. */
export const DEFAULT_COLUMNS = "name,power,provision,health,model,bmc,class,owner,age,note";

/** A request for the fleet takes 64 fields. */
export const MAX_COLUMNS = 48;

/** Finds a column by its key, or by the name of a field. */
export function findColumn(listed: Field[], key: string): Column | undefined {
  const field = findField(listed, key);
  const own = OWN_COLUMNS.find((column) => column.key === key || (field && column.replaces === field.name));
  if (own || !field) return own;
  const read = readerOf(field.name);
  const value = (row: Row) => {
    const found = read(row) ?? "";
    return typeof found === "string" ? found : found.join(" ");
  };
  return { key: field.name, title: field.title, value, field };
}

/** Returns the columns with some keys, each once and the name first. It leaves out unknown keys. */
export function columnsOf(listed: Field[], keys: string[]): Column[] {
  const found = ["name", ...keys].flatMap((key) => findColumn(listed, key) ?? []);
  return [...new Map(found.map((column) => [column.key, column])).values()];
}

/** Returns all columns that can be offered, in the order of the conductor's list. */
export const allColumns = (listed: Field[]) =>
  columnsOf(listed, [...listed.map(({ name }) => name), "firmware.bios", "firmware.bmc", ...OWN_COLUMNS.map(({ key }) => key)]);

/** What the table can be grouped by. */
export const GROUPINGS = new Map<string, (row: Row) => string>([
  ["rack", rackName],
  ["site", (row) => row.site],
  ["state", (row) => STATUS_LABELS[row.status]],
  ["provision", (row) => row.provision],
  ["health", (row) => row.health ?? "unknown"],
  ["owner", (row) => row.owner],
  ["class", (row) => row.resourceClass],
  ["conductor", (row) => row.conductor],
]);

/** Joins a node's reasons for a stop and for maintenance, its last error and the causes of its problems. */
export function noteOf(row: Row): string {
  if (!row.keptOff && !row.held && !row.error) return row.causes.join(" · ");
  const stopped = row.keptOff && `kept off: ${row.keptOff}`;
  const held = row.held ? [row.fault || "maintenance", brief(row, row.maintenanceReason)] : [];
  return [...new Set([stopped, ...held, brief(row, row.error), ...row.causes])].filter(Boolean).join(" · ");
}

/** Returns the rows that a line stands for. */
export const rowsOf = (line: Line) => ("rows" in line ? line.rows : [line]);

/** The order that puts failed nodes first, then the others that need attention. No column has it. */
export const FAILURES_FIRST = "failures";

const urgency = (row: Row) => (row.status === "fault" ? 0 : problemOf(row) ? 1 : 2);

/** Orders the values of a column. A field's unknown values come last in both directions, and 10.0.0.9 comes before 10.0.0.10. */
function orderOf(field: Field | undefined, sign: number): (a: string | number, b: string | number) => number {
  if (!field) return (a, b) => sign * compare(a, b);
  const order = field.kind === "mac" ? compare : compareNames;
  return (a, b) => Number(a === "") - Number(b === "") || sign * order(String(a), String(b));
}

/** The last sort. The fleet is published several times a second, and mostly the sorted column has not changed. */
let last = { sort: "", rows: [] as Row[], values: [] as unknown[], sorted: [] as Row[] };

/** Sorts rows that are in the order of their names. Most columns have few distinct values, so only those are compared. */
function sortRows(rows: Row[], sort: string, listed: Field[]): Row[] {
  const sign = sort.startsWith("-") ? -1 : 1;
  const { value, field }: Partial<Column> = sort === FAILURES_FIRST ? { value: urgency } : (findColumn(listed, sortKeyOf(sort)) ?? {});
  if (!value) return sign > 0 ? rows : [...rows].reverse();
  const values = rows.map(value);
  const isSame = (row: Row, n: number) => row === last.rows[n] && values[n] === last.values[n];
  if (sort !== last.sort || rows.length !== last.rows.length || !rows.every(isSame)) {
    const order = orderOf(field, sign);
    last = { sort, rows, values, sorted: [...groupBy(rows, value)].sort((a, b) => order(a[0], b[0])).flatMap(([, group]) => group) };
  }
  return last.sorted;
}

/** Returns the key of the column in a sort order. */
export const sortKeyOf = (sort: string) => sort.replace(/^-/, "");

/** Sorts by a column's key ("-KEY" descends), then groups. Folded groups show only their heading. */
export function tableLines(rows: Row[], sort: string, grouping: string, folded: ReadonlySet<string>, listed: Field[] = []): Line[] {
  const sorted = sortRows(rows, sort, listed);
  const keyOf = GROUPINGS.get(grouping);
  if (!keyOf) return sorted;
  return sortedGroups(sorted, keyOf).flatMap(([name, rows]) => [{ name, rows }, ...(folded.has(name) ? [] : rows)]);
}
