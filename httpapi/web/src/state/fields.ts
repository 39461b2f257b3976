// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// The conductor's list of fields, and the values of those that the rows do not hold anyway.

import { computed, signal } from "@preact/signals";
import { get, messageOf } from "../api/http";
import type { Fleet } from "../model/columns";
import { type Field, HELD, toValue } from "../model/fields";
import { compileFilter, splitQuery } from "../model/filter";
import { HEALTH_FIELD } from "../model/health";
import type { Row } from "../model/row";
import { columnsOf, DEFAULT_COLUMNS, findColumn, MAX_COLUMNS, sortKeyOf } from "../model/table";
import { mergeColumns } from "./fleet";
import { query, route } from "./route";

/** The fields that the user may read. It is empty until the conductor has answered. */
export const listed = signal<Field[]>([]);

/** Reads the list of fields. */
export async function readFieldList() {
  listed.value = (await get<{ fields: Field[] }>("x/fields")).fields;
}

const chosen = computed(() => (route.value.page === "nodes" ? route.value.params.columns || DEFAULT_COLUMNS : ""));
const sortKey = computed(() => (route.value.page === "nodes" ? sortKeyOf(route.value.params.sort ?? "") : ""));

/** The columns of the node table. */
export const columns = computed(() => columnsOf(listed.value, chosen.value.split(",")).slice(0, MAX_COLUMNS));

/** The part of the query that the conductor judges, or "". */
export const selector = computed(() => splitQuery(query.value).selector);

const judged = signal<{ selector: string; uuids: string; hint?: string; leftOut?: string }>({ selector: "", uuids: "" });
const selectorWaits = computed(() => !!selector.value && judged.value.selector !== selector.value);

/** Asks the conductor which nodes the selector chooses. Without an answer it chooses none. */
export async function readSelected() {
  const asked = selector.value;
  if (!asked && !judged.value.selector) return;
  try {
    const argument = `selector=${encodeURIComponent(asked)}`;
    const [fleet, left] = await Promise.all([
      asked ? get<Fleet>(`x/fleet?fields=uuid&${argument}`) : undefined,
      asked.includes("firmware.") ? get<{ warnings: string[] }>(`x/firmware/incomparable?${argument}`) : undefined,
    ]);
    judged.value = { selector: asked, uuids: fleet?.uuids ?? "", leftOut: left?.warnings.join(" ") };
  } catch (error) {
    judged.value = { selector: asked, uuids: "", hint: messageOf(error) };
  }
}

// An answer that repeats the last one changes neither of these, so the filter is not applied again.
const chosenIDs = computed(() => (selectorWaits.value ? "" : judged.value.uuids));
const refusal = computed(() => judged.value.hint);

/** The conductor's sentences about the nodes that the selector leaves out because their firmware versions cannot be compared. */
export const incomparable = computed(() => (selectorWaits.value ? undefined : judged.value.leftOut));

/** Compiles a query that has the same selector as the page's. */
export function filterOf(text: string) {
  const search = compileFilter(splitQuery(text).search, listed.value);
  if (!selector.value) return search;
  const ids = new Set(chosenIDs.value.match(/.{32}/g));
  return { ...search, matches: (row: Row) => ids.has(row.id) && search.matches(row), hint: search.hint ?? refusal.value };
}

/** The compiled filter. */
export const filter = computed(() => filterOf(query.value));

/** The names of the fields that must be fetched for the page, joined by commas. */
export const wantedFields = computed(() => {
  const shown = [...columns.value, findColumn(listed.value, sortKey.value)].flatMap((column) => column?.field?.name ?? []);
  return [...new Set([...shown, ...filter.value.needs])]
    .filter((name) => !HELD.has(name) && name !== HEALTH_FIELD)
    .sort()
    .join();
});

/** The names of the fields that the rows have fetched. */
export const fetchedFields = signal<string[]>([]);

/** Why the wanted fields could not be read, or "". */
export const fetchError = signal("");

/** Whether the columns that every page polls have arrived. Health is one of them. */
export const liveColumnsRead = signal(false);

const hasArrived = (name: string) => (name === HEALTH_FIELD ? liveColumnsRead.value : fetchedFields.value.includes(name));

/** Whether the filter waits for values. */
export const filterWaits = computed(() => selectorWaits.value || (!fetchError.value && !filter.value.needs.every(hasArrived)));

/** Reads the wanted fields of all nodes. The rows forget any other, so that no old value decides a later filter. */
export async function readWantedFields() {
  const names = wantedFields.value.split(",").filter(Boolean);
  if (!names.length && !fetchedFields.value.length) return;
  try {
    const fleet = await get<Fleet>(`x/fleet?fields=${encodeURIComponent(names.join() || "uuid")}`);
    await mergeColumns(fleet, (row, fields) => {
      const values: Record<string, string | string[] | undefined> = {};
      for (const name of names) values[name] = toValue(fields[name]);
      row.fetched = values;
    });
    fetchedFields.value = names;
    fetchError.value = "";
  } catch (error) {
    fetchError.value = messageOf(error);
  }
}
