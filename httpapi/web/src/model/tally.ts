// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { Row } from "./row";

/** Keeps a code from 0 to 255 for each row, and the number of rows with each code. An update reads only the rows that changed. */
export class Tally {
  readonly codes: Uint8Array;
  readonly counts = new Int32Array(256);

  constructor(
    readonly classify: (row: Row) => number | boolean,
    private rows: Row[],
  ) {
    const codes = (this.codes = new Uint8Array(rows.length));
    for (let n = 0; n < rows.length; n++) this.counts[(codes[n] = +classify(rows[n]))]++;
  }

  /** Classifies changed rows again, and reports whether any of them had or has a code other than 0. */
  update(changed: Row[]): boolean {
    let seen = 0;
    for (const row of changed) {
      const [before, after] = [this.codes[row.index], +this.classify(row)];
      this.counts[before]--;
      this.counts[after]++;
      this.codes[row.index] = after;
      seen |= before | after;
    }
    return seen !== 0;
  }

  /** Lists the rows with the code 1, which a predicate gives to its matches. */
  matches(): Row[] {
    const { codes, rows } = this;
    const found: Row[] = [];
    for (let n = 0; found.length < this.counts[1]; n++) if (codes[n] === 1) found.push(rows[n]);
    return found;
  }
}
