// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import type { Runbook } from "../api/types";
import { parseSteps } from "../model/steps";
import { may } from "../state/session";
import { closeDialog } from "../ui/Dialog";
import { useAPI } from "../ui/hooks";
import { TextFile } from "../ui/TextFile";
import { Confirmation, type Order } from "./Confirmation";
import { perform, type Values } from "./perform";

const PRESETS = [
  ["deploy.erase_devices_metadata", "Erase the partition tables (fast, leaves the data)"],
  ["deploy.erase_devices", "Erase all disks (may take hours)"],
];

function RunbookSummary({ runbook: { name, description, traits, steps } }: { runbook: Runbook }) {
  const names = [...steps].sort((a, b) => a.order - b.order).map((step) => `${step.interface}.${step.step}`);
  return (
    <>
      {description && <p class="muted">{description}</p>}
      <p class="muted">
        It runs <code>{names.join(", ")}</code>. A node needs the trait <code>{traits.join(" or ") || name}</code>.
      </p>
    </>
  );
}

/** The dialog for a manual cleaning. Nothing is preselected, so that Enter alone erases no disk. */
export function CleanForm({ order }: { order: Order }) {
  const { data, error } = useAPI<{ runbooks: Runbook[] }>(may("runbook:use") && "runbooks?detail=true");
  const [plan, setPlan] = useState("");
  const runbook = data?.runbooks.find(({ uuid }) => uuid === plan);

  const argsOf = (values: Values) =>
    runbook ? { runbook: runbook.uuid } : { clean_steps: parseSteps(plan === "steps" ? (values.steps ?? "") : plan) };

  function planArgs(values: Values) {
    try {
      return argsOf(values);
    } catch {
      return undefined; // the user is still choosing or typing
    }
  }

  async function clean(values: Values) {
    await perform(order.action, order.rows, argsOf(values), values);
    closeDialog();
  }

  return (
    <Confirmation order={order} planArgs={planArgs} onSubmit={clean}>
      <label>
        Steps or runbook
        <select name="plan" required value={plan} onChange={(event) => setPlan(event.currentTarget.value)}>
          <option value="">Choose…</option>
          {PRESETS.map(([step, label]) => (
            <option key={step} value={step}>
              {label}
            </option>
          ))}
          <option value="steps">Other steps</option>
          {data?.runbooks.map(({ uuid, name }) => (
            <option key={uuid} value={uuid}>
              Runbook {name}
            </option>
          ))}
        </select>
      </label>
      {error && <p class="bad">The runbooks could not be read. {error}</p>}
      {runbook && <RunbookSummary runbook={runbook} />}
      {plan === "steps" && (
        <TextFile
          name="steps"
          label="Steps, one on each line, or a JSON list"
          placeholder={"raid.delete_configuration\nraid.create_configuration"}
          required
        />
      )}
    </Confirmation>
  );
}
