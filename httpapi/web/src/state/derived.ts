// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Views of the fleet whose cost follows the number of changes, not the number of nodes.

import { computed, type ReadonlySignal } from "@preact/signals";
import { type Colouring, colouringOf, schemeOf } from "../model/colouring";
import type { Row } from "../model/row";
import { Tally } from "../model/tally";
import { filter } from "./fields";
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

/** Follows the colours of all nodes in one of COLOUR_MODES. */
export function colouringBy(readMode: () => string): ReadonlySignal<Colouring> {
  const mode = computed(readMode);
  const scheme = computed(() => schemeOf(mode.value, () => assignments.value));
  const track = tracker();
  return computed(() => {
    const [categories, classify] = scheme.value;
    return colouringOf(categories, track(classify).tally);
  });
}

const filtered = subset(() => filter.value.matches);

/** The nodes that pass the filter. */
export const matching = computed(() => (query.value ? filtered.value : rows.value));
