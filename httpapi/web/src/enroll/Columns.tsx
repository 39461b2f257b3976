// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import type { Mapping } from "../api/enroll";

const FIELDS = [
  ..."name bmc bmc_user bmc_password serial in_use driver resource_class traits extra.rack".split(" "),
  ..."mac ip prefix gateway dns bond bond_mode vlan".split(" "),
];

/** Reads the inputs of Columns. */
export function mappingOf(data: FormData): Mapping {
  const fields = data.getAll("mapping.field").map(String);
  const pairs = data
    .getAll("mapping.heading")
    .map((heading, i) => [String(heading).trim(), fields[i]] as const)
    .filter(([heading, field]) => heading || field);
  const twice = pairs.find(([heading], i) => pairs.findIndex(([other]) => other === heading) < i);
  if (twice) throw new Error(`The heading "${twice[0]}" is mapped twice.`);
  return {
    columns: pairs.length > 0 ? Object.fromEntries(pairs) : undefined,
    ignore_other_columns: data.has("mapping.others") || undefined,
    allow: data.has("mapping.mark") ? ["mark"] : undefined,
  };
}

/** Lets the user say what the columns of a file mean. */
export function Columns() {
  const [count, setCount] = useState(0);
  return (
    <>
      {Array.from({ length: count }, (_, i) => (
        <div key={i} class="fields" role="group" aria-label={`Mapped column ${i + 1}`}>
          <label>
            Heading in the file
            <input name="mapping.heading" placeholder="Mgmt IP" autocomplete="off" />
          </label>
          <label>
            Field
            <input name="mapping.field" list="enroll-fields" placeholder="none: leave it out" autocomplete="off" />
          </label>
        </div>
      ))}
      <datalist id="enroll-fields">
        {FIELDS.map((field) => (
          <option key={field} value={field} />
        ))}
      </datalist>
      <div class="buttons">
        <button type="button" onClick={() => setCount(count + 1)}>
          Map a column
        </button>
        <label class="inline">
          <input type="checkbox" name="mapping.others" />
          Leave out all other unknown columns
        </label>
        <label class="inline">
          <input type="checkbox" name="mapping.mark" />
          Mark released nodes again
        </label>
      </div>
    </>
  );
}
