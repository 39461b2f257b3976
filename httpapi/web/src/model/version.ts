// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// The comparison of firmware versions. It is that of internal/fwversion, so that a search and a job pick the same nodes.

import { compare } from "./collections";

/** The sign of a difference, or NaN if two versions cannot be compared. */
type Order = number;

/** Reports whether a text can be a version. Placeholders like "nil" have no digit. */
export const isVersion = (text: string) => /\d/.test(text);

const isWhole = (text = "") => /^\d+$/.test(text);
const isBuild = (number: string) => /^\d{4,}$/.test(number);

function compareWhole(x: string, y: string): Order {
  const [a, b] = [x, y].map((digits) => digits.replace(/^0+/, ""));
  return Math.sign(a.length - b.length) || compare(a, b);
}

/** Orders texts of the same form, like u8e122j and u8e124a, by their first difference. Dates with slashes have no one order. */
function compareNames(a: string, b: string): Order {
  const [left, right] = [a, b].map((name): string[] => name.match(/\d+|[a-z]+/g) ?? []);
  const alike = (x: string, y: string) => (isWhole(x) ? isWhole(y) : !isWhole(y) && x.length === y.length);
  if (left.length !== right.length || !left.every((run, n) => alike(run, right[n]))) return NaN;
  const order = left.map((run, n) => (isWhole(run) ? compareWhole : compare)(run, right[n])).find(Boolean) ?? 0;
  return order && a.includes("/") ? NaN : order;
}

/** Orders 4 before 4a and 4a before 10. Other letters, as in rc1, have an order only among parts of the same form. */
function compareParts(x: string, y: string, mayBeHex: boolean): Order {
  if (mayBeHex && x.length === y.length && /^[\da-f]*$/.test(x + y)) return compare(x, y);
  const [[, numberX, lettersX], [, numberY, lettersY]] = [x, y].map((part) => /^(\d*)(.*)$/s.exec(part)!);
  if (!numberX || !numberY) return compareNames(x, y);
  const compareLetters = lettersX.length <= 1 && lettersY.length <= 1 ? compare : compareNames;
  return compareWhole(numberX, numberY) || compareLetters(lettersX, lettersY);
}

/** Joins the end of 24.40.10.00, which is how Dell writes 24.40.1000, if the other number has that form. */
function joined(number: string, other: string): string {
  return /^([^._+-]*[._+-]){2}\d{4}$/.test(other) ? number.replace(/^((?:[^._+-]*[._+-]){2}\d\d)\.(\d\d)$/, "$1$2") : number;
}

function compareNumbers(a: string, b: string): Order {
  if ((isBuild(a) && b.includes(".")) || (isBuild(b) && a.includes("."))) return NaN;
  const mayBeHex = [a, b].every((number) => number.split(".").length > 3);
  const [left, right] = [joined(a, b), joined(b, a)].map((number) => number.split(/[._+-]/));
  for (let n = 0; n < Math.max(left.length, right.length); n++) {
    const order = compareParts(left[n] || "0", right[n] || "0", mayBeHex);
    if (order !== 0) return order;
  }
  return 0;
}

/** Splits a text around its first dotted number, or else around a first word that is a whole number. */
function parse(text: string) {
  const match = /^(.*?)(\d+\.\d[^ (,]*)(.*)$/s.exec(text) ?? /^(v?)(\d+)($|[ (,].*)$/s.exec(text);
  if (!match) return null;
  const [, before, number, rest] = match;
  const dot = number.indexOf(".");
  if (endsWord(before, dot)) {
    return { name: before + number.slice(0, dot), number: number.slice(dot + 1), rest: rest.trim(), needsName: true };
  }
  return { name: before.replace(/[ _-]*v?$/, ""), number, rest: rest.trim(), needsName: false };
}

/** Reports whether some digits after a text belong to its last word, as in c240m5 and s2600, but not in v2.54 or p2.10. */
function endsWord(before: string, count: number): boolean {
  const [word] = /[a-z\d]*$/.exec(before)!;
  if (!word || word.endsWith("v")) return false;
  return count > 2 || /\d/.test(word);
}

/** Compares a node's version with one that the user wrote. Against a bare number, "U30 v2.54 (04/2022)" counts as 2.54. */
export function versionOrder(found: string, operand: string): Order {
  const [reported, written] = [found, operand].map((text) => text.trim().toLowerCase());
  if (reported && reported === written) return 0;
  if (!isVersion(reported) || !isVersion(written)) return NaN;
  const [a, b] = [parse(reported), parse(written)];
  if (!a && !b) return compareNames(reported, written);
  if (!a || !b || ((b.name || a.needsName) && a.name !== b.name)) return NaN;
  const order = compareNumbers(a.number, b.number);
  return order === 0 && b.rest ? compareNames(a.rest, b.rest) : order;
}
