// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useRef, useState } from "preact/hooks";
import { enroll, type Machine } from "../api/enroll";
import { count, number } from "../model/format";
import { nodeHref } from "../model/route";
import { rows } from "../state/fleet";
import { Form } from "../ui/Form";
import { Mark } from "../ui/Mark";

const MAX_SHOWN = 200;

/** The checked machines, and what becomes of each once the user enrolls them. */
export function Plan({ machines, onBack }: { machines: Machine[]; onBack: () => void }) {
  const errors = useRef(new Map<Machine, string>()).current;
  const [done, setDone] = useState<number>();
  const existing = machines.filter((machine) => machine.uuid).length;
  const shown = [...errors.keys(), ...machines.filter((machine) => !errors.has(machine))].slice(0, MAX_SHOWN);
  const names = new Set(shown.map((machine) => machine.name));
  const enrolled = new Map(rows.value.filter((row) => names.has(row.name)).map((row) => [row.name, row]));

  function start({ manage }: Record<string, string>) {
    setDone(0);
    return enroll(machines, !!manage, (machine, error) => {
      if (error) errors.set(machine, error);
      setDone((before = 0) => before + 1);
    });
  }

  return (
    <>
      <div class="card">
        {done === undefined ? (
          <Form submit={`Enroll ${count(machines.length, "machine")}`} onSubmit={start} onCancel={onBack}>
            <p role="status">
              {number(machines.length - existing)} new, {number(existing)} already enrolled. Nothing has been written yet.
            </p>
            <label class="inline">
              <input type="checkbox" name="manage" defaultChecked />
              Verify the BMC logins and make the new nodes manageable
            </label>
          </Form>
        ) : (
          <>
            <p role="status">
              Enrolled {number(done - errors.size)} of {count(machines.length, "machine")}
              {errors.size > 0 && `, ${number(errors.size)} failed`}.
            </p>
            {done < machines.length ? (
              <progress aria-label="Progress" value={done} max={machines.length} />
            ) : (
              <div class="buttons">
                <a class="button" href="#nodes">
                  Show nodes
                </a>
                <button onClick={onBack}>Enroll more</button>
              </div>
            )}
          </>
        )}
      </div>
      <table>
        <thead>
          <tr>
            <th>Name</th>
            <th>BMC</th>
            <th>New ports</th>
            <th>State</th>
            <th>Error</th>
          </tr>
        </thead>
        <tbody>
          {shown.map((machine) => {
            const row = enrolled.get(machine.name);
            return (
              <tr key={machine.name}>
                <td class="mono">
                  <a href={row && nodeHref(row.uuid)}>{machine.name}</a>
                </td>
                <td class="mono">{machine.bmc}</td>
                <td class="mono">{machine.macs?.join(" ")}</td>
                <td>
                  {row && <Mark status={row.phase} />}
                  {row?.provision ?? "new"}
                </td>
                <td class="wide bad">{errors.get(machine) ?? row?.error}</td>
              </tr>
            );
          })}
        </tbody>
      </table>
      {machines.length > MAX_SHOWN && <p class="muted">And {number(machines.length - MAX_SHOWN)} more.</p>}
    </>
  );
}
