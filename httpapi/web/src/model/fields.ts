// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { text } from "./format";
import { HEALTH_FIELD } from "./health";
import type { Row } from "./row";
import { powerLabel } from "./status";

/** A field of the conductor's list, as GET /v1/x/fields describes it. */
export interface Field {
  name: string;
  alias?: string;
  title: string;
  kind: "text" | "number" | "mac" | "ip" | "host";
}

/** The value of a field on one node. It is undefined until it has been read. */
export type Value = string | string[] | undefined;

/** The fields that every row holds anyway, and that the watch keeps current. Any other is read while a column or the filter needs it. */
export const HELD = new Map<string, (row: Row) => string>([
  ["name", (row) => row.name],
  ["power_state", (row) => powerLabel(row.power)],
  ["provision_state", (row) => row.provision],
  ["owner", (row) => row.owner],
  ["resource_class", (row) => row.resourceClass],
  ["driver", (row) => row.driver],
  ["instance_name", (row) => row.instance],
  ["maintenance", (row) => String(row.maintenance)],
  ["maintenance_reason", (row) => row.maintenanceReason],
  ["fault", (row) => row.fault],
  ["last_error", (row) => row.error],
  ["bmc", (row) => row.bmc ?? ""],
  ["serial", (row) => row.machine.serial],
  ["model", (row) => row.machine.model],
  ["vendor", (row) => row.machine.vendor],
  ["cpus", (row) => row.machine.cpus],
  ["memory_mb", (row) => row.machine.memory],
]);

/** The fields that no list can name, because their keys are the users' own or the machines'. */
export const MEMBER = /^(?:(?:extra|properties)\.[\p{L}\d_][\p{L}\d_./-]{0,200}|firmware\.(?:bios|bmc|nic))$/u;

/** Finds a field by its name or alias. */
export function findField(listed: Field[], name: string): Field | undefined {
  if (MEMBER.test(name))
    return { name, title: name.replace(/^firmware\.(.*)/, (_, part) => `${part.toUpperCase()} version`), kind: "text" };
  return listed.find((field) => field.name === name || field.alias === name);
}

/** Converts a value of the fleet's columns. */
export const toValue = (value: unknown): Value => (Array.isArray(value) ? value.map(text) : text(value));

/** Returns the function that reads a field of a row. */
export function readerOf(name: string): (row: Row) => Value {
  if (name === HEALTH_FIELD) return (row) => row.health;
  return HELD.get(name) ?? ((row) => row.fetched[name]);
}

/** Returns the 12 digits of a MAC address in any usual spelling, or the digits and wildcards of a part of one. */
export function macDigits(address: string): string {
  const pairs = address.split(":");
  const padded = pairs.length === 6 ? pairs.map((pair) => (pair === "*" ? pair : pair.padStart(2, "0"))).join("") : address;
  return padded.replace(/^0x|[-:. ]/g, "");
}
