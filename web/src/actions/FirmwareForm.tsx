// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import { planOf, startJob } from "../api/actions";
import { count, number, some } from "../model/format";
import { componentName, modelName } from "../model/hardware";
import { href } from "../model/route";
import type { Row } from "../model/row";
import { go } from "../state/route";
import { closeDialog, Statement } from "../ui/Dialog";
import { Field, Form } from "../ui/Form";
import { useShown } from "../ui/hooks";
import { JobOptions, type Order, someInstances, someNames, TypedCheck } from "./Confirmation";
import { useForecast } from "./forecast";
import { Losses } from "./Losses";
import { jobOptions, pick, type Values } from "./perform";

const KEYS = ["component", "url", "checksum"];

const isActive = (row: Row) => row.provision === "active";

/** The dialog that starts a firmware job. It leaves active nodes out unless the user includes them. */
export function FirmwareForm({ order: { action, rows, skipped }, component }: { order: Order; component?: string }) {
  // Rows change in place, and the confirmation covers only the instances that the dialog has named.
  const [{ active, idle }] = useState(() => ({ active: rows.filter(isActive), idle: rows.filter((row) => !isActive(row)) }));
  const [confirmed, setConfirmed] = useState(false);
  // Idle nodes go first, so that a bad image stops the job before it reaches an instance.
  const chosen = confirmed ? [...idle, ...active] : idle;
  const models = [...new Set(rows.map((row) => modelName(row.machine)))];
  const components = component ? [component] : [...new Set(["bios", "bmc", ...rows.flatMap((row) => Object.keys(row.machine.firmware))])];
  const [args, setArgs] = useState<Values>({});
  const complete = !!args.component && !!args.url && chosen.length > 0;
  const forecast = useForecast(complete ? JSON.stringify([args, confirmed]) : undefined, () =>
    planOf(action, chosen, args, { confirm_active: confirmed }),
  );
  const shown = useShown();

  async function update(values: Values) {
    if (idle.some(isActive)) throw new Error(`${someNames(idle.filter(isActive), 3)} became active. Cancel and open this dialog again.`);
    const expected = await forecast.agree();
    if (!shown.current) return;
    const job = await startJob(action, chosen, pick(values, KEYS), {
      ...jobOptions({ ...values, ...expected }),
      confirm_active: confirmed,
    });
    go(href("job", {}, job.uuid));
  }

  if (models.length > 1)
    return (
      <Statement>
        <p class="error" role="alert">
          A firmware image fits one model, but the nodes have several: {some(models, 3)}.
        </p>
        <p>Select nodes of one model, or start from the Firmware page.</p>
      </Statement>
    );
  return (
    <Form
      submit={chosen.length ? `Update ${count(chosen.length, "node")}` : "Update"}
      danger
      onCancel={closeDialog}
      onInput={(values) => setArgs(pick(values, KEYS))}
      onSubmit={update}
    >
      <p>
        {models[0]}: <span class="mono">{someNames(rows, 6)}</span>
      </p>
      {skipped > 0 && <p class="muted">Left out because they cannot be updated now: {number(skipped)}.</p>}
      <p>{action.warning}</p>
      <label>
        Component
        <select name="component" required>
          {!component && <option value="">Choose…</option>}
          {components.map((name) => (
            <option key={name} value={name}>
              {componentName(name)}
            </option>
          ))}
        </select>
      </label>
      <Field name="url" label="URL of the firmware image" type="url" required />
      <Field name="checksum" label="Checksum (optional)" />
      {active.length > 0 && (
        <label class="inline error">
          <input
            type="checkbox"
            name="confirm_active"
            required={idle.length === 0}
            checked={confirmed}
            onChange={(event) => setConfirmed(event.currentTarget.checked)}
          />
          Include {count(active.length, "active node")}: {someInstances(active)}. Any update but the BMC's reboots the running system.
        </label>
      )}
      <Losses forecast={forecast} />
      <TypedCheck action={action} rows={chosen} />
      {chosen.length > 1 && <JobOptions wave="1" failures="0" />}
    </Form>
  );
}
