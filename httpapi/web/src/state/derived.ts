// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Views of the fleet whose cost follows the number of changes, not the number of nodes.

import { computed, type ReadonlySignal } from "@preact/signals";
import { type Colouring, colouringOf, schemeOf } from "../model/colouring";
import { withoutAlternatives } from "../model/filter";
import type { Row } from "../model/row";
import { Tally } from "../model/tally";
import { filter, filterOf } from "./fields";
import { assignments, lastUpdate, roster, rows } from "./fleet";
import { query } from "./route";

/** Returns a function that brings a tally up to date. It starts over if the classifier differs or an update was missed. */
function tracker() {
  let tally: Tally | undefined;
  let seen = 0;
  return (classify: Tally["classify"]) => {
    const { serial, changed } = lastUpdate.value;
    const follows = serial === seen + 1;
    seen = serial;
    if (follows && changed && tally?.classify === classify) return { tally, touched: tally.update(changed) };
    tally = new Tally(classify, roster.value);
    return { tally, touched: true };
  };
}

/** Follows the nodes that pass a predicate, which may read signals when it is made. The array is replaced when one of them changes. */
export function subset(makePredicate: () => (row: Row) => boolean): ReadonlySignal<Row[]> {
  const predicate = computed(makePredicate);
  const track = tracker();
  let members: Row[] = [];
  return computed(() => {
    const { tally, touched } = track(predicate.value);
    return touched ? (members = tally.matches()) : members;
  });
}

/** The code of the rows that a legend does not count. */
const UNCOUNTED = 255;

/** Follows the colours of all nodes in one of COLOUR_MODES. Each category counts the nodes that the search would show with its term. */
export function colouringBy(readMode: () => string): ReadonlySignal<Colouring> {
  const mode = computed(readMode);
  const scheme = computed(() => schemeOf(mode.value, () => assignments.value));
  const classifyFound = computed(() => {
    const [categories, classify] = scheme.value;
    const { matches } = filterOf(withoutAlternatives(query.value, categories[0].term!));
    return (row: Row) => (matches(row) ? classify(row) : UNCOUNTED);
  });
  const [trackAll, trackFound] = [tracker(), tracker()];
  return computed(() => {
    const [categories, classify] = scheme.value;
    const all = trackAll(classify).tally;
    return { ...colouringOf(categories, query.value ? trackFound(classifyFound.value).tally : all), codes: all.codes };
  });
}

const filtered = subset(() => filter.value.matches);

/** The nodes that pass the filter. */
export const matching = computed(() => (query.value ? filtered.value : rows.value));
