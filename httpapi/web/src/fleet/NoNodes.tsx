// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { termsOf } from "../model/filter";
import { matching } from "../state/derived";
import { fetchError, filter, filterWaits } from "../state/fields";
import { rows } from "../state/fleet";
import { hrefWith, query } from "../state/route";
import { may } from "../state/session";

function whyNone(): string {
  if (filterWaits.value) return `Reading ${filter.value.needs.join(", ") || "the selection"} …`;
  const none = termsOf(query.value).length > 1 ? "No node matches all terms. For alternatives, use commas: r01,r02." : "No node matches.";
  return filter.value.hint ?? ((filter.value.needs.length && fetchError.value) || none);
}

/** Explains an empty map or table. */
export function NoNodes() {
  if (matching.value.length) return null;
  return (
    <p class="no-nodes" role="status">
      {rows.value.length ? (
        <>
          {whyNone()}{" "}
          <a class="link" href={hrefWith({ q: "" })}>
            Clear the filter
          </a>
        </>
      ) : (
        <>
          No nodes are enrolled yet.{" "}
          {may("node:create") && (
            <a class="link" href="#enroll">
              Enroll machines
            </a>
          )}
        </>
      )}
    </p>
  );
}
