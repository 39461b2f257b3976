// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import { MEMBER } from "../model/fields";
import { allColumns, columnsOf, DEFAULT_COLUMNS, MAX_COLUMNS } from "../model/table";
import { columns, listed } from "../state/fields";
import { setParams } from "../state/route";
import { closeDialog } from "../ui/Dialog";

function show(keys: string[]) {
  setParams({ columns: keys.join() === DEFAULT_COLUMNS ? "" : keys.join() });
}

/** The dialog that chooses the table's columns. Each change shows at once, and goes into the page's address. */
export function ColumnChooser() {
  const keys = columns.value.map(({ key }) => key);
  const [member, setMember] = useState("");
  // A member stays on offer after it has been unticked.
  const [added, setAdded] = useState(keys);
  const offered = columnsOf(listed.value, [...allColumns(listed.value).map(({ key }) => key), ...added]);
  const full = keys.length >= MAX_COLUMNS;
  // The note takes the rest of the width, so it stays last.
  const add = (key: string) => show(keys.at(-1) === "note" ? [...keys.slice(0, -1), key, "note"] : [...keys, key]);

  function addMember(event: Event) {
    event.preventDefault();
    if (!keys.includes(member)) add(member);
    setAdded([...added, member]);
    setMember("");
  }

  return (
    <div class="form">
      <div class="column-choices" role="group" aria-label="Columns">
        {offered.slice(1).map(({ key, title }) => (
          <label key={key} class="inline">
            <input
              type="checkbox"
              name={key}
              checked={keys.includes(key)}
              disabled={full && !keys.includes(key)}
              onChange={(event) => (event.currentTarget.checked ? add(key) : show(keys.filter((other) => other !== key)))}
            />
            {title}
          </label>
        ))}
      </div>
      <form class="column-member" onSubmit={addMember}>
        <label>
          A member of extra or properties
          <input
            name="member"
            placeholder="extra.rack"
            autocomplete="off"
            spellcheck={false}
            value={member}
            onInput={(event) => setMember(event.currentTarget.value.trim())}
          />
        </label>
        <button disabled={full || !MEMBER.test(member)}>Add</button>
      </form>
      <div class="buttons">
        <button onClick={() => show([])}>Reset</button>
        <button class="primary" onClick={closeDialog}>
          Done
        </button>
      </div>
    </div>
  );
}
