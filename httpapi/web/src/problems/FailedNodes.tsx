// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { sortedGroups } from "../model/collections";
import { term } from "../model/filter";
import { count } from "../model/format";
import { href } from "../model/route";
import { subset } from "../state/derived";
import { lastColumns } from "../state/route";

const failed = subset(() => (row) => row.phase === "fault");

/** Leads to the nodes whose deployment or other operation has failed. The conductors list only broken hardware as problems. */
export function FailedNodes() {
  if (failed.value.length === 0) return null;
  return (
    <section class="card" aria-label="Failed operations">
      <h2>Failed operations in the whole fleet</h2>
      {sortedGroups(failed.value, (row) => row.provision).map(([state, rows]) => (
        <p key={state}>
          <a class="link" href={href("nodes", { q: term("provision", state), columns: lastColumns })}>
            {state}: {count(rows.length, "node")}
          </a>
        </p>
      ))}
    </section>
  );
}
