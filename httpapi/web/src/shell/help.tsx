// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { filterKeys } from "../model/filter";
import { listed } from "../state/fields";
import { shortcuts } from "../state/preferences";
import { closeDialog, openDialog } from "../ui/Dialog";

const KEYS = [
  ["/", "Find"],
  ["g m n p c t f j", "g, then map, nodes, problems, cluster, consoles, firmware or jobs"],
  ["h j k l", "Move, as the arrows do; Shift and an arrow selects"],
  ["x a", "Select this node, or all that match"],
  ["Enter c", "Open the node, or its console"],
  ["p v m", "Power, provision, maintenance"],
  ["b i", "Boot device, identify light"],
  ["[ ]", "Previous or next problem on the map"],
  ["1–7", "Filter by an entry of the legend"],
  ["+ - 0", "Zoom in, zoom out, fit"],
  ["Esc", "Close, clear or go back"],
  ["Ctrl+F6", "Leave a console"],
];

/** Opens the list of shortcuts. */
export function showHelp() {
  openDialog(
    "Keys and filters",
    <div class="form">
      <dl class="keys">
        {KEYS.map(([keys, meaning]) => (
          <div key={keys}>
            <dt>
              {keys.split(" ").map((key) => (
                <kbd>{key}</kbd>
              ))}
            </dt>
            <dd>{meaning}</dd>
          </div>
        ))}
      </dl>
      <p class="muted">
        Find takes words, MAC and IP addresses, and terms such as <code>rack:r07 !power:on provision:"clean failed"</code>. The keys are{" "}
        {filterKeys(listed.value)}. Numbers and versions can be compared: <code>{"cpus>=64 memory_mb>200000 firmware.bios<2.10"}</code>. A
        search with such a term, or with <code>=</code>, is a selector, as after <code>--select</code>.
      </p>
      <label class="inline">
        <input
          type="checkbox"
          defaultChecked={shortcuts.value === "on"}
          onChange={(event) => (shortcuts.value = event.currentTarget.checked ? "on" : "off")}
        />
        Single characters are shortcuts
      </label>
      <div class="buttons">
        <button onClick={closeDialog}>Close</button>
      </div>
    </div>,
  );
}
