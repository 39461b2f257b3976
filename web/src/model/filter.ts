// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { causeOf } from "./attention";
import { hostOf, isIPv4 } from "./bmc";
import { idOf } from "./columns";
import { COMPARISONS, firmwareTerm } from "./firmwareTerm";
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
  ["allocation", (row) => row.allocation],
  ["driver", (row) => row.driver],
  ["conductor", (row) => row.conductor],
  ["age", (row) => AGE_LABELS[ageClass(row)]],
  ["bmc", (row) => row.bmc ?? ""],
  ["health", (row) => row.health],
  ["cause", causeOf],
  ["serial", (row) => row.machine.serial],
  ["model", (row) => row.machine.model],
  ["vendor", (row) => row.machine.vendor],
  ["cpus", (row) => row.machine.cpus],
  ["memory_mb", (row) => row.machine.memory],
]);

/** Reports whether a key is that of a firmware version which the dashboard keeps of every node. */
export const isFirmware = (key: string) => /^firmware\.(bios|bmc|nic|nic:.+)$/.test(key);
const isOrdered = (key: string) => key === "cpus" || key === "memory_mb" || isFirmware(key);

/** The parts of a term: "!", key, operator and value. The key of a network card's firmware has a colon of its own. */
const TERM = /^(!?)(?:(firmware\.nic:[^<>=!"]+(?=[<>=!])|firmware\.\w*|[a-z_]+)([<>]=?|!=|[:=]))?(.*)$/s;

/** Reports whether a query is a MAC address, which only the server can look up. */
export const isMAC = (query: string) => /^([0-9a-f]{2}:){5}[0-9a-f]{2}$/i.test(query.trim());

/** Splits a query at blanks outside double quotes. */
export const termsOf = (query: string): string[] => query.match(/(?:"(?:\\.|[^"\\])*"?|[^\s"])+/g) ?? [];

/** Builds the term that selects a value. */
export const term = (key: string, value: string) =>
  `${key}:${/^[^\s",*[]+$/.test(value) && !(isOrdered(key) && /[<>=!]/.test(value)) ? value : `"${value.replace(/["\\]/g, "\\$&")}"`}`;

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
    has(row.allocation) ||
    has(row.bmc ?? "") ||
    has(row.machine.serial) ||
    has(row.machine.model) ||
    has(row.machine.vendor) ||
    has(row.error) ||
    has(row.maintenanceReason) ||
    (id.length >= 8 && row.id.startsWith(id));
}

/** Compiles a comparison, which no unknown value passes. It returns a hint if the term is wrong. */
function comparison(key: string, operator: string, operand: string): Predicate | string {
  if (!isOrdered(key)) return `Only cpus, memory_mb and firmware versions can be compared with ${operator}.`;
  const holds = (difference: number) => COMPARISONS[operator].includes(Math.sign(difference));
  const [read, limit] = [KEYS.get(key)!, Number(operand)];
  if (Number.isNaN(limit)) return `Compare ${key} with a number, not with "${operand}".`;
  return (row) => read(row) !== "" && holds(Number(read(row)) - limit);
}

/** Splits a value at commas outside quotes and brackets, as in a host list. */
const alternativesOf = (source: string) => (source.startsWith('"') ? [source] : source.split(/,(?![\d,-]*\])/).filter(Boolean));

const valueOf = (source: string) => ({ text: unquote(source), isPattern: !source.startsWith('"') && /[*[]/.test(source) });

function predicate(key: string | undefined, source: string): Predicate {
  const listed = alternativesOf(source);
  if (listed.length > 1) {
    const tests = listed.map((item) => predicate(key ?? "name", item));
    return (row) => tests.some((test) => test(row));
  }
  const { text: value, isPattern } = valueOf(source);
  if (!key && !isPattern) return contains(value);
  const pattern = isPattern && namePattern(value);
  // As in selectors, "*" finds the nodes that have a value.
  const fits = (text: string) => (pattern ? text !== "" && pattern(text) : text === value);
  const read = KEYS.get(key ?? "name")!;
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

function parseTerm(source: string) {
  const [, not, key, operator, value] = TERM.exec(source)!;
  // cpus:>=64 means cpus>=64, whereas age:>15m names an entry of the legend.
  const inner = operator === ":" && isOrdered(key) && /^([<>]=?)(.*)$/s.exec(value);
  // "!=" is not the opposite of "=" for a version that cannot be compared.
  const differs = operator === "!=" && !isFirmware(key);
  return { negated: !!not !== differs, prefix: key, operator: inner ? inner[1] : operator, value: inner ? inner[2] : value };
}

/** A compiled query. */
interface Filter {
  matches: Predicate;
  /** Says what is wrong with the query. */
  hint?: string;
  /** Finds the nodes that are left out only because their versions cannot be compared. It is missing without a firmware term. */
  incomparable?: Predicate;
}

/** A compiled term. It gives undefined for a node whose version cannot be compared. */
type Test = (row: Row) => boolean | undefined;

function compileTerm(key: string | undefined, operator: string, value: string): Test | string {
  const compares = operator in COMPARISONS;
  if (key && isFirmware(key))
    return firmwareTerm(key.slice("firmware.".length), operator, (compares ? [value] : alternativesOf(value)).map(valueOf));
  return compares ? comparison(key!, operator, unquote(value)) : predicate(key, value);
}

function opposite(test: Test): Test {
  return (row) => {
    const verdict = test(row);
    return verdict === undefined ? undefined : !verdict;
  };
}

const refuse = (hint: string) => ({ matches: () => false, hint });

/** Compiles a query. Values of the same key are alternatives, comparisons and all other terms must hold, and "!" negates one. */
export function compileFilter(query: string): Filter {
  if (isMAC(query)) return refuse("Press Enter to open the node with this MAC address.");
  const clauses = new Map<string, Test[]>();
  let comparesFirmware = false;
  for (const source of termsOf(query.toLowerCase())) {
    const { negated, prefix, operator, value } = parseTerm(source);
    const known = !!prefix && (KEYS.has(prefix) || isFirmware(prefix));
    const address = known ? undefined : byAddress(source.replace(/^!/, ""));
    if (prefix && !known && !address)
      return refuse(`Unknown filter "${prefix}". Use one of ${[...KEYS.keys()].join(", ")}, firmware.bios, firmware.bmc, firmware.nic.`);
    if (!value) continue;
    const key = address ? "bmc" : prefix;
    const test = address ?? compileTerm(key, operator, value);
    if (typeof test === "string") return refuse(test);
    comparesFirmware ||= known && isFirmware(prefix);
    const isAlternative = !negated && operator !== "!=" && !(operator in COMPARISONS);
    const clause = key && isAlternative ? `${key}:` : source;
    clauses.set(clause, [...(clauses.get(clause) ?? []), negated ? opposite(test) : test]);
  }
  const all = [...clauses.values()];
  const matches = (row: Row) => all.every((alternatives) => alternatives.some((test) => test(row)));
  const mayMatch = (row: Row) => all.every((alternatives) => alternatives.some((test) => test(row) !== false));
  return { matches, incomparable: comparesFirmware ? (row) => mayMatch(row) && !matches(row) : undefined };
}
