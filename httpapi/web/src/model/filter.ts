// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { causeOf } from "./attention";
import { hostOf, isIPv4 } from "./bmc";
import { idOf } from "./columns";
import { type Field, findField, HELD, macDigits } from "./fields";
import { anyValue, canonicalHost, fieldTerm, firmwareTerm } from "./fieldTerm";
import { AGE_LABELS, ageClass } from "./freshness";
import { HEALTH_FIELD, HEALTHS, toHealth } from "./health";
import { namePattern } from "./names";
import type { Row } from "./row";
import { PHASE_LABELS, powerLabel, STATUS_LABELS } from "./status";

type Predicate = (row: Row) => boolean;

/** The keys of KEY:VALUE terms that need no list of fields from the conductor. Those that come first are the dashboard's own. */
const KEYS = new Map<string, (row: Row) => string>([
  ["state", (row) => STATUS_LABELS[row.status]],
  ["power", (row) => powerLabel(row.power)],
  ["provision", (row) => row.provision],
  ["phase", (row) => PHASE_LABELS[row.phase]],
  ["site", (row) => row.site],
  ["rack", (row) => row.rack],
  ["class", (row) => row.resourceClass],
  ["allocation", (row) => row.allocation],
  ["conductor", (row) => row.conductor],
  ["age", (row) => AGE_LABELS[ageClass(row)]],
  ["problem", (row) => row.causes[0] ?? ""],
  ["unacknowledged", (row) => row.unacknowledged[0] ?? ""],
  ["cause", causeOf],
  ...HELD,
]);

/** Reports whether a key is that of a firmware version which the dashboard keeps of every node. */
export const isFirmware = (key: string) => /^firmware\.(bios|bmc|nic|nic:.+)$/.test(key);
const isOrdered = (key: string) => key === "cpus" || key === "memory_mb" || isFirmware(key);

/** The parts of a term: "!", key, operator and value. The key of a network card's firmware has a colon of its own. */
const TERM = /^(!?)(?:(firmware\.nic:[^<>=!"]+(?=[<>=!])|firmware\.\w*|(?:extra|properties)\.[^<>=!:"]+|[a-z_]+)([<>]=?|!=|[:=]))?(.*)$/is;

/** Splits a query at blanks outside double quotes. */
export const termsOf = (query: string): string[] => query.match(/(?:"(?:\\.|[^"\\])*"?|[^\s"])+/g) ?? [];

/** Builds the term that selects a value. */
export const term = (key: string, value: string) =>
  `${key}:${/^[^\s",*[]+$/.test(value) && !(isOrdered(key) && /[<>=!]/.test(value)) ? value : `"${value.replace(/["\\]/g, "\\$&")}"`}`;

/** Takes the alternatives of a KEY:VALUE term out of a query, and the term itself. */
export function withoutAlternatives(query: string, of: string): string {
  const key = of.slice(0, of.indexOf(":") + 1);
  return termsOf(query)
    .filter((other) => !other.toLowerCase().startsWith(key))
    .join(" ");
}

/** Puts a term into a query in the place of its alternatives, or removes it if it is there. */
export function toggleTerm(query: string, toggled: string): string {
  const terms = termsOf(query);
  if (terms.includes(toggled)) return terms.filter((other) => other !== toggled).join(" ");
  return `${withoutAlternatives(query, toggled)} ${toggled}`.trim();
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
    row.causes.some(has) ||
    row.health === word ||
    (id.length >= 8 && row.id.startsWith(id));
}

/** The signs of a difference that each comparison accepts. */
const COMPARISONS: Record<string, number[]> = { "<": [-1], "<=": [-1, 0], ">": [1], ">=": [0, 1] };

/** Compiles a comparison, which no unknown value passes. It returns a hint if the term is wrong. */
function comparison(field: Field, operator: string, operand: string): Test | string {
  const mayBeNumber = isOrdered(field.name) || field.kind === "number" || field.name.includes(".");
  if (!mayBeNumber) return `Only numbers and firmware versions can be compared with ${operator}.`;
  const limit = Number(operand);
  if (Number.isNaN(limit)) return `Compare ${field.name} with a number, not with "${operand}".`;
  return anyValue(field, (value) => value !== "" && COMPARISONS[operator].includes(Math.sign(Number(value) - limit)));
}

/** Splits a value at commas outside quotes and brackets, as in a host list. */
const alternativesOf = (source: string) => (source.startsWith('"') ? [source] : source.split(/,(?![\d,-]*\])/).filter(Boolean));

const valueOf = (source: string) => ({ text: unquote(source), isPattern: !source.startsWith('"') && /[*[]/.test(source) });

/** Returns the keys that an item of a list or range is compared with. A pattern with "*" means the same as in a selector. */
const keysOf = (item: string) => (item.includes("*") ? ["name"] : ["name", "rack"]);

function predicate(key: string | undefined, source: string): Predicate {
  const listed = alternativesOf(source);
  const { text: value, isPattern } = valueOf(source);
  if (listed.length > 1 || (!key && isPattern)) {
    const tests = listed.flatMap((item) => (key ? [key] : keysOf(item)).map((one) => predicate(one, item)));
    return (row) => tests.some((test) => test(row));
  }
  if (!key) return contains(value);
  const pattern = isPattern && namePattern(value);
  // As in selectors, "*" finds the nodes that have a value.
  const fits = (text: string) => (pattern ? text !== "" && pattern(text) : text === value);
  const read = KEYS.get(key)!;
  // The command line's selectors call the provision state "state", so both meanings work.
  if (key === "state") return (row) => fits(read(row)) || fits(row.status) || fits(row.provision);
  const fitsAny = (causes: readonly string[]) => (causes.length ? causes.some((cause) => fits(cause.toLowerCase())) : fits(""));
  if (key === "problem") return (row) => fitsAny(row.causes);
  if (key === "unacknowledged") return (row) => fitsAny(row.unacknowledged);
  return (row) => fits(read(row).toLowerCase());
}

/** A term that names no key, with the field of the conductor's list that it needs. */
interface Pasted {
  test: Test;
  needs?: Field;
}

/** Compiles a pasted MAC address, IP address or URL, which must match whole: 10.0.0.1 does not find 10.0.0.17. */
function byAddress(source: string, listed: Field[]): Pasted | undefined {
  const or = (found: Predicate, name: string): Pasted => {
    const needs = findField(listed, name);
    const has = needs ? fieldTerm(needs, [{ text: source, isPattern: false }]) : () => false;
    return { test: (row) => found(row) || has(row), needs };
  };
  const host = canonicalHost(source);
  // Twelve digits may also be a serial number or the beginning of a UUID.
  if (!isIPv4(host) && !source.includes("::") && /^[\da-f]{12}$/.test(macDigits(source))) return or(contains(source), "mac");
  const isAddress = /^https?:\/\/[^/]/.test(source) || isIPv4(host) || /^([\da-f]{0,4}:){2,7}[\da-f]{1,4}$/.test(host);
  const typed = hostOf(source);
  return isAddress ? or((row) => row.bmc === host || row.bmc === typed || row.name === host, "ip") : undefined;
}

function parseTerm(source: string) {
  const [, not, written, operator, rest] = TERM.exec(source)!;
  // Only the keys of extra and properties keep their case.
  const [key, value] = [/^(extra|properties)\./.test(written) ? written : written?.toLowerCase(), rest.toLowerCase()];
  // cpus:>=64 means cpus>=64, whereas age:>15m names an entry of the legend.
  const inner = operator === ":" && isOrdered(key) && /^([<>]=?)(.*)$/s.exec(value);
  return { negated: !!not !== (operator === "!="), prefix: key, operator: inner ? inner[1] : operator, value: inner ? inner[2] : value };
}

/** Reports whether a term is written as in a selector, and has a key that is not just the dashboard's. */
function isFieldTerm(source: string): boolean {
  const [, not, key, operator = ":"] = TERM.exec(source)!;
  const isOwn = KEYS.has(key) && !HELD.has(key) && key !== "state" && key !== "power";
  return !not && operator !== ":" && !isOwn;
}

const NAME_TERM = /^!?[\w.~*,[\]-]+$/;

/** Takes the selector out of a query, for the conductor to judge. */
export function splitQuery(query: string): { selector: string; search: string } {
  const terms = termsOf(query);
  const taken = terms.some(isFieldTerm) ? terms.filter((one) => NAME_TERM.test(one) || isFieldTerm(one)) : [];
  return { selector: taken.join(" "), search: terms.filter((one) => !taken.includes(one)).join(" ") };
}

/** Builds the query for the nodes of a selector that have a term. Names alone would be read as a search, so they get a field term. */
export function within(selector: string, narrowing: string): string {
  if (selector === "*") return narrowing;
  return splitQuery(selector).selector ? `${selector} ${narrowing}` : `${selector} state=* ${narrowing}`;
}

/** A compiled query. */
interface Filter {
  matches: Predicate;
  /** Says what is wrong with the query. */
  hint?: string;
  /** The fields that must be fetched for it. Until then, their terms hold for no node, whether they are negated or not. */
  needs: string[];
}

/** A compiled term. It gives undefined for a node whose field has not been read. */
type Test = (row: Row) => boolean | undefined;

function compileTerm(key: string | undefined, field: Field | undefined, operator: string, value: string): Test | string {
  if (key && isFirmware(key)) {
    if (operator !== ":") return `Compare versions as in a selector, like ${key}>=2.10, without "!" before the key or ":" behind it.`;
    return firmwareTerm(key.slice("firmware.".length), alternativesOf(value).map(valueOf));
  }
  if (operator in COMPARISONS) return comparison(field ?? { name: key!, title: "", kind: "text" }, operator, unquote(value));
  if (!field) return predicate(key, value);
  const wanted = alternativesOf(value).map(valueOf);
  // A mistyped value must not read as "nothing is broken".
  const mistyped = field.name === HEALTH_FIELD && wanted.find(({ text, isPattern }) => !isPattern && toHealth(text) !== text);
  return mistyped ? `Health is one of ${HEALTHS.join(", ")}, not "${mistyped.text}".` : fieldTerm(field, wanted);
}

/** Returns the field of the conductor's list that a key stands for, unless the dashboard has a meaning of its own for it. */
function listedField(key: string | undefined, listed: Field[]): Field | undefined {
  const isOwn = !key || isFirmware(key) || (KEYS.has(key) && !HELD.has(key));
  return isOwn ? undefined : findField(listed, key);
}

function opposite(test: Test): Test {
  return (row) => {
    const verdict = test(row);
    return verdict === undefined ? undefined : !verdict;
  };
}

/** Lists the keys of terms for people. */
export const filterKeys = (listed: Field[]) =>
  [
    ...new Set([
      ...KEYS.keys(),
      ...listed.flatMap(({ name, alias }) => [name, alias ?? name]),
      "extra.KEY",
      "properties.KEY",
      "firmware.bios",
    ]),
  ]
    .sort()
    .join(", ");

const refuse = (hint: string) => ({ matches: () => false, hint, needs: [] });

/** Compiles a query. KEY:VALUE terms with the same key are alternatives, all other terms must hold, and "!" negates one. */
export function compileFilter(query: string, listed: Field[] = []): Filter {
  const clauses = new Map<string, Test[]>();
  const needs = new Set<string>();
  for (const source of termsOf(query)) {
    const { negated, prefix, operator, value } = parseTerm(source);
    const field = listedField(prefix, listed);
    const known = !!field || (!!prefix && (KEYS.has(prefix) || isFirmware(prefix)));
    const address = known ? undefined : byAddress(source.toLowerCase().replace(/^!/, ""), listed);
    if (prefix && !known && !address) return refuse(`Unknown filter "${prefix}". Use one of ${filterKeys(listed)}.`);
    if (!value) continue;
    const key = address ? "address" : (field?.name ?? prefix);
    const test = address?.test ?? compileTerm(key, field, operator, value);
    const read = field ?? address?.needs;
    if (read && !HELD.has(read.name)) needs.add(read.name);
    if (typeof test === "string") return refuse(test);
    const isAlternative = !negated && (operator === ":" || !!address);
    const clause = key && isAlternative ? `${key}:` : source;
    clauses.set(clause, [...(clauses.get(clause) ?? []), negated ? opposite(test) : test]);
  }
  const all = [...clauses.values()];
  const matches = (row: Row) => all.every((alternatives) => alternatives.some((test) => test(row)));
  return { matches, needs: [...needs] };
}
