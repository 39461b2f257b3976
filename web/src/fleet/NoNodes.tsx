// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { filter, matching } from "../state/derived";
import { rows } from "../state/fleet";
import { hrefWith } from "../state/route";
import { may } from "../state/session";

/** Explains an empty map or table. */
export function NoNodes() {
  if (matching.value.length) return null;
  return (
    <p class="no-nodes" role="status">
      {rows.value.length ? (
        <>
          {filter.value.hint ?? "No node matches."}{" "}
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
