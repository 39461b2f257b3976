// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { causeOf } from "./attention";
import { hostOf, isIPv4 } from "./bmc";
import { idOf } from "./columns";
import { AGE_LABELS, ageClass } from "./freshness";
import { namePattern } from "./names";
import type { Row } from "./row";
import { PHASE_LABELS, powerLabel, STATUS_LABELS } from "./status";

type Predicate = (row: Row) => boolean;

/** The keys of KEY:VALUE terms. */
const KEYS = new Map<string, (row: Row) => string>([
  ["state", (row) => STATUS_LABELS[row.status]],
  ["power", (row) => powerLabel(row.power)],
  ["provision", (row) => row.provision],
  ["phase", (row) => PHASE_LABELS[row.phase]],
  ["name", (row) => row.name],
  ["site", (row) => row.site],
  ["rack", (row) => row.rack],
  ["owner", (row) => row.owner],
  ["class", (row) => row.resourceClass],
  ["driver", (row) => row.driver],
  ["conductor", (row) => row.conductor],
  ["age", (row) => AGE_LABELS[ageClass(row)]],
  ["bmc", (row) => row.bmc ?? ""],
  ["health", (row) => row.health],
  ["cause", causeOf],
]);

/** Reports whether a query is a MAC address, which only the server can look up. */
export const isMAC = (query: string) => /^([0-9a-f]{2}:){5}[0-9a-f]{2}$/i.test(query.trim());

/** Splits a query at blanks outside double quotes. */
export const termsOf = (query: string): string[] => query.match(/(?:"(?:\\.|[^"\\])*"?|[^\s"])+/g) ?? [];

/** Builds the term that selects a value. */
export const term = (key: string, value: string) => `${key}:${/^[^\s",*[]+$/.test(value) ? value : `"${value.replace(/["\\]/g, "\\$&")}"`}`;

/** Adds a term to a query, or removes it if it is there. */
export function toggleTerm(query: string, toggled: string): string {
  const terms = termsOf(query);
  return (terms.includes(toggled) ? terms.filter((other) => other !== toggled) : [...terms, toggled]).join(" ");
}

const unquote = (value: string) => (value.startsWith('"') ? value.replace(/^"|"$/g, "").replace(/\\(.)/g, "$1") : value);

function contains(word: string): Predicate {
  const pattern = new RegExp(word.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&"), "i");
  const has = (value: string) => value !== "" && pattern.test(value);
  // Short words would match random UUIDs.
  const id = idOf(word);
  return (row) =>
    has(row.name) ||
    has(row.rack) ||
    has(row.site) ||
    has(row.provision) ||
    has(row.owner) ||
    has(row.resourceClass) ||
    has(row.instance) ||
    has(row.bmc ?? "") ||
    has(row.error) ||
    has(row.maintenanceReason) ||
    (id.length >= 8 && row.id.startsWith(id));
}

function predicate(key: string | undefined, source: string): Predicate {
  // Commas outside quotes and brackets separate alternatives, as in a host list.
  const listed = source.startsWith('"') ? [] : source.split(/,(?![\d,-]*\])/).filter(Boolean);
  if (listed.length > 1) {
    const tests = listed.map((item) => predicate(key ?? "name", item));
    return (row) => tests.some((test) => test(row));
  }
  const value = unquote(source);
  const isPattern = value === source && /[*[]/.test(value);
  if (!key && !isPattern) return contains(value);
  const read = KEYS.get(key ?? "name")!;
  const fits = isPattern ? namePattern(value) : (text: string) => text === value;
  // The command line's selectors call the provision state "state", so both meanings work.
  if (key === "state") return (row) => fits(read(row)) || fits(row.status) || fits(row.provision);
  return (row) => fits(read(row).toLowerCase());
}

/** Compiles a pasted IP address or URL, which must match whole: 10.0.0.1 does not find 10.0.0.17. Other text gives undefined. */
function byAddress(source: string): Predicate | undefined {
  const host = hostOf(source);
  const isAddress = /^https?:\/\/[^/]/.test(source) || isIPv4(host) || /^([\da-f]{0,4}:){2,7}[\da-f]{1,4}$/.test(host);
  return isAddress ? (row) => row.bmc === host || row.name === host : undefined;
}

/** Compiles a query. Terms with the same key are alternatives, all other terms must hold, and "!" negates one. */
export function compileFilter(query: string): { matches: Predicate; hint?: string } {
  if (isMAC(query)) return { matches: () => false, hint: "Press Enter to open the node with this MAC address." };
  const clauses = new Map<string, Predicate[]>();
  for (const source of termsOf(query.toLowerCase())) {
    const [, negated, prefix, rest] = /^(!?)(?:([a-z_]+)[:=])?(.*)$/s.exec(source)!;
    const address = KEYS.has(prefix) ? undefined : byAddress(source.slice(negated.length));
    const key = address ? "bmc" : prefix;
    if (key && !KEYS.has(key)) return { matches: () => false, hint: `Unknown filter "${key}". Use one of ${[...KEYS.keys()].join(", ")}.` };
    if (!rest) continue;
    const test = address ?? predicate(key, rest);
    const clause = key && !negated ? `${key}:` : source;
    clauses.set(clause, [...(clauses.get(clause) ?? []), negated ? (row) => !test(row) : test]);
  }
  const all = [...clauses.values()];
  return { matches: (row) => all.every((alternatives) => alternatives.some((test) => test(row))) };
}
