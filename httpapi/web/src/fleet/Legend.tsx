// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { ComponentChildren } from "preact";
import type { Colouring } from "../model/colouring";
import { termsOf, toggleTerm } from "../model/filter";
import { count, number } from "../model/format";
import { matching } from "../state/derived";
import { incomparable } from "../state/fields";
import { rows } from "../state/fleet";
import { go, hrefWith, query } from "../state/route";
import { selectOnly } from "../state/selection";
import { useKeys } from "../ui/keys";
import { Mark } from "../ui/Mark";

/** The number of nodes in all and in each category. A category is a link that filters by it. Children are further entries. */
export function Legend({ colouring: { categories, counts }, children }: { colouring: Colouring; children?: ComponentChildren }) {
  const terms = termsOf(query.value);
  const links = categories.map(({ term }) => term && hrefWith({ q: toggleTerm(query.value, term) }));
  useKeys(Object.fromEntries(links.map((link, n) => [n + 1, () => link && go(link)])));
  return (
    <ul class="legend" aria-label="Node counts">
      <li>
        <strong id="total">
          {query.value && `${number(matching.value.length)} of `}
          {count(rows.value.length, "node")}
        </strong>
      </li>
      {query.value && matching.value.length > 0 && (
        <li>
          <button onClick={() => selectOnly(matching.value)}>Select {number(matching.value.length)}</button>
        </li>
      )}
      {incomparable.value && (
        <li>
          <span id="incomparable" class="muted">
            {incomparable.value}
          </span>
        </li>
      )}
      {categories.map(({ label, token, shape, term = "" }, n) => (
        <li key={term} hidden={shape === "stopped" && !counts[n] && !terms.includes(term)}>
          <a href={links[n]} aria-current={terms.includes(term)} title={label}>
            <Mark status={shape} token={token} />
            <span class="clip">{label}</span> <strong>{number(counts[n])}</strong>
          </a>
        </li>
      ))}
      {children}
    </ul>
  );
}
