// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { Fields } from "./columns";
import { text } from "./format";

/** The columns that describe a machine. */
export const HARDWARE_FIELDS = ["vendor", "model", "serial", "cpus", "memory_mb", "firmware_versions"];

/** What the dashboard keeps of every machine, as text. An unknown value is "". */
export interface Machine {
  vendor: string;
  model: string;
  serial: string;
  cpus: string;
  memory: string;
  /** Versions by component: bios, bmc or nic:ID. */
  firmware: Record<string, string>;
}

/** The machine of all nodes whose hardware is not known. */
export const UNKNOWN_MACHINE: Machine = { vendor: "", model: "", serial: "", cpus: "", memory: "", firmware: {} };

/** Reads a node's HARDWARE_FIELDS. */
export function machineOf(fields: Fields): Machine {
  if (!HARDWARE_FIELDS.some((name) => fields[name])) return UNKNOWN_MACHINE;
  return {
    vendor: text(fields.vendor),
    model: text(fields.model),
    serial: text(fields.serial),
    cpus: String(fields.cpus ?? ""),
    memory: String(fields.memory_mb ?? ""),
    firmware: (fields.firmware_versions as Machine["firmware"] | null) ?? UNKNOWN_MACHINE.firmware,
  };
}

/** Joins vendor and model. */
export const modelName = ({ vendor, model }: { vendor: string; model: string }) => `${vendor} ${model || "(unknown model)"}`.trim();

/** Names a firmware component for people. */
export function componentName(component: string): string {
  if (component === "nic" || component.startsWith("nic:")) return `Network card ${component.slice("nic:".length)}`.trim();
  return component === "bios" || component === "bmc" ? component.toUpperCase() : component;
}

/** Lists the versions of a component, whose name is in lower case. "nic" stands for every network card. */
export function versionsOf(firmware: Machine["firmware"], component: string): string[] {
  return Object.keys(firmware)
    .filter((name) => name.toLowerCase() === component || (component === "nic" && name.startsWith("nic:")))
    .map((name) => firmware[name]);
}
