// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// The conductor's list of fields, and the values of those that the rows do not hold anyway.

import { computed, signal } from "@preact/signals";
import { get, messageOf } from "../api/http";
import type { Fleet } from "../model/columns";
import { type Field, HELD, toValue } from "../model/fields";
import { compileFilter } from "../model/filter";
import { HEALTH_FIELD } from "../model/health";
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

/** The compiled filter. */
export const filter = computed(() => compileFilter(query.value, listed.value));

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
export const filterWaits = computed(() => !fetchError.value && !filter.value.needs.every(hasArrived));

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
