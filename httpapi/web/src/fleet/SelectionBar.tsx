// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { Actions } from "../actions/Actions";
import { useObstacles } from "../actions/Obstacles";
import { number } from "../model/format";
import { nodeHref } from "../model/route";
import { matching } from "../state/derived";
import { filter } from "../state/fields";
import { selected, selectOnly } from "../state/selection";
import { useKeys } from "../ui/keys";
import { PowerState } from "../ui/Mark";

/** The card with the actions for the selected nodes. */
export function SelectionBar() {
  const rows = selected.value;
  const obstacles = useObstacles(rows.length === 1 ? rows[0] : undefined);
  useKeys({ Escape: () => selectOnly([]), a: () => selectOnly(matching.value) });
  if (!rows.length) return null;
  const [first] = rows;
  const hidden = rows.length - rows.filter(filter.value.matches).length;
  return (
    <section class="selection" aria-label="Selection">
      {rows.length === 1 ? (
        <>
          <a class="mono link" href={nodeHref(first.uuid)}>
            {first.name}
          </a>
          <span>
            <PowerState row={first} /> · {first.provision}
          </span>
        </>
      ) : (
        <strong>{number(rows.length)} selected</strong>
      )}
      {hidden > 0 && <span class="muted">{number(hidden)} outside the filter</span>}
      <Actions rows={rows} obstacles={obstacles} />
      <button aria-keyshortcuts="Escape" onClick={() => selectOnly([])}>
        Clear
      </button>
    </section>
  );
}
