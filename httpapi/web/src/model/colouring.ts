// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { compare, groupBy } from "./collections";
import { term } from "./filter";
import { AGE_LABELS, ageClass } from "./freshness";
import { type Health, HEALTH_SHAPES, HEALTHS } from "./health";
import type { Row } from "./row";
import { PHASE_LABELS, PHASES, type Shape, type Status, STATUS_LABELS, STATUSES } from "./status";
import { Tally } from "./tally";

/** What the map can be coloured by. */
export const COLOUR_MODES = ["power", "provision", "health", "freshness", "conductor", "owner"];

/** One entry of the legend. */
export interface Category {
  label: string;
  /** The name of a colour in tokens.css. */
  token: string;
  shape: Shape;
  /** The filter term that selects the category, if there is one. */
  term?: string;
}

/** The categories, the size of each, and the category of each row by its index. */
export interface Colouring {
  categories: Category[];
  counts: number[];
  codes: Uint8Array;
}

/** The categories, and a function that gives the index of a row's category. */
export type Scheme = [categories: Category[], classify: (row: Row) => number];

const SERIES_COLOURS = 5;

/** Returns the colour token for the nth value of a field without an order. */
export const seriesToken = (n: number) => `--c-${n % SERIES_COLOURS}`;

const statusCategories = <S extends Status>(key: string, statuses: readonly S[], labels: Record<S, string>) =>
  statuses.map((shape) => ({ label: labels[shape], token: `--s-${shape}`, shape, term: term(key, labels[shape]) }));

/** Gives the most frequent values a colour each. */
function byValue(rows: Row[], key: "conductor" | "owner"): Scheme {
  const groups = groupBy(rows, (row) => row[key]);
  groups.delete("");
  const largest = [...groups].sort((a, b) => b[1].length - a[1].length).slice(0, SERIES_COLOURS);
  const values = [...largest.map(([value]) => value).sort(compare), ""];
  const categories = values.map((value, n): Category => ({
    label: value || "none",
    token: value ? seriesToken(n) : "--s-off",
    shape: value ? "on" : "off",
    term: term(key, value),
  }));
  if (groups.size > SERIES_COLOURS) categories.push({ label: "others", token: "--s-unknown", shape: "on" });
  const codes = new Map(values.map((value, n) => [value, n]));
  return [categories, (row) => codes.get(row[key]) ?? values.length];
}

function ageCategory(label: string, n: number): Category {
  const shape = label === "failed" ? "fault" : label === "unknown" ? "off" : "on";
  return { label, shape, token: shape === "on" ? `--q-${n}` : `--s-${shape}`, term: term("age", label) };
}

function healthCategory(health: Health): Category {
  const shape = HEALTH_SHAPES[health];
  return { label: health, shape, token: `--s-${shape}`, term: term("health", health) };
}

/** Returns the scheme of a mode. It calls rows only if the categories depend on the fleet. */
export function schemeOf(mode: string, rows: () => Row[]): Scheme {
  switch (mode) {
    case "provision":
      return [statusCategories("phase", PHASES, PHASE_LABELS), (row) => PHASES.indexOf(row.phase)];
    case "health":
      return [HEALTHS.map(healthCategory), (row) => HEALTHS.indexOf(row.health ?? "unknown")];
    case "freshness":
      return [AGE_LABELS.map(ageCategory), ageClass];
    case "conductor":
    case "owner":
      return byValue(rows(), mode);
    default:
      return [statusCategories("state", STATUSES, STATUS_LABELS), (row) => STATUSES.indexOf(row.status)];
  }
}

/** Puts each row into exactly one category. */
export function colour(rows: Row[], mode: string): Colouring {
  const [categories, classify] = schemeOf(mode, () => rows);
  return colouringOf(categories, new Tally(classify, rows));
}

/** Joins categories with the tally of their rows. */
export function colouringOf(categories: Category[], { codes, counts }: Tally): Colouring {
  return { categories, codes, counts: categories.map((_, n) => counts[n]) };
}
