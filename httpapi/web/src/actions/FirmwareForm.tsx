// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useMemo, useRef, useState } from "preact/hooks";
import { planOf, startJob } from "../api/actions";
import type { Plan } from "../api/types";
import { UPDATE_FIRMWARE as action } from "../model/actions";
import { count, some } from "../model/format";
import { componentName, modelName } from "../model/hardware";
import { expandNames } from "../model/names";
import { href } from "../model/route";
import { isStopped } from "../model/obstacles";
import type { Row } from "../model/row";
import { go } from "../state/route";
import { closeDialog } from "../ui/Dialog";
import { Field, Form } from "../ui/Form";
import { useShown } from "../ui/hooks";
import { JobOptions, someInstances, someNames, TypedCheck } from "./Confirmation";
import { useForecast } from "./forecast";
import { Losses } from "./Losses";
import { MixedModels } from "./MixedModels";
import { jobOptions, pick, type Values } from "./perform";
import { Refusals } from "./Refusals";

const KEYS = ["component", "url", "version", "checksum"];

/** Stands in for the image until the user has named one. A plan asks no server. */
const ANY_IMAGE = "http://image.invalid/firmware";

const isActive = (row: Row) => row.provision === "active";

/** Asks the plan which nodes would refuse the update, and why. The last answer stays while the next is on its way. */
function useRefusals(rows: Row[], { component = "bios", version }: Values) {
  const last = useRef<Plan>(undefined);
  const { plan } = useForecast(JSON.stringify([component, version]), () => planOf(action, rows, { component, version, url: ANY_IMAGE }));
  last.current = plan ?? last.current;
  return useMemo(() => {
    const groups = last.current?.groups.filter((group) => group.refusal) ?? [];
    // The job refuses the nodes of a list that was cut, and names them.
    const names = new Set(groups.flatMap(({ nodes }) => (nodes.endsWith("...") ? [] : expandNames(nodes))));
    return {
      refusals: groups.map(({ refusal, count, nodes }) => ({ reason: refusal, count, nodes })),
      accepts: (row: Row) => !names.has(row.name) && !names.has(row.uuid),
    };
  }, [last.current]);
}

interface Props {
  /** All nodes that the user has chosen. */
  selected: Row[];
  /** Those of them that are not known to refuse. */
  candidates: Row[];
  component?: string;
}

/** The dialog that starts a firmware job. It leaves active nodes out unless the user includes them. */
export function FirmwareForm({ selected, candidates, component }: Props) {
  // Rows change in place, and the confirmation covers only the instances that the dialog has named.
  const [found] = useState(() => ({ active: candidates.filter(isActive), idle: candidates.filter((row) => !isActive(row)) }));
  const [args, setArgs] = useState<Values>(component ? { component } : {});
  const { refusals, accepts } = useRefusals(selected, args);
  const [active, idle] = [found.active.filter(accepts), found.idle.filter(accepts)];
  const [confirmed, setConfirmed] = useState(false);
  const [mixed, setMixed] = useState(false);
  // Idle nodes go first, so that a bad image stops the job before it reaches an instance.
  const chosen = confirmed ? [...idle, ...active] : idle;
  const models = [...new Set(selected.map((row) => modelName(row.machine)))];
  const components = component
    ? [component]
    : [...new Set(["bios", "bmc", ...candidates.flatMap((row) => Object.keys(row.machine.firmware))])];
  const withMixed = (values: Values) => ({ ...pick(values, KEYS), allow_mixed_models: mixed || undefined });
  const complete = !!args.component && !!args.url && chosen.length > 0;
  const forecast = useForecast(complete ? JSON.stringify([args, confirmed, mixed, chosen.length]) : undefined, () =>
    planOf(action, chosen, withMixed(args), { confirm_active: confirmed }),
  );
  const shown = useShown();

  async function update(values: Values) {
    if (chosen.length === 0) throw new Error("None of these nodes can be updated now.");
    if (idle.some(isActive)) throw new Error(`${someNames(idle.filter(isActive), 3)} became active. Cancel and open this dialog again.`);
    const expected = await forecast.agree();
    if (!shown.current) return;
    const job = await startJob(action, chosen, withMixed(values), {
      ...jobOptions({ ...values, ...expected }),
      confirm_active: confirmed,
    });
    go(href("job", {}, job.uuid));
  }

  return (
    <Form
      submit={chosen.length ? `Update ${count(chosen.length, "node")}` : "Update"}
      danger
      disabled={isStopped(forecast.plan)}
      onCancel={closeDialog}
      onInput={(values) => setArgs(pick(values, KEYS))}
      onSubmit={update}
    >
      <p>
        {some(models, 3)}: <span class="mono">{someNames(selected, 6)}</span>
      </p>
      {refusals.length > 0 && (
        <div>
          <p>These are left out:</p>
          <Refusals refusals={refusals} />
        </div>
      )}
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
      <Field name="version" label="Its version (optional; nodes that have it are skipped, and the others are checked)" />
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
          Include {count(active.length, "active node")}: {someInstances(active)}. Any update but the BMC's reboots the running system, and
          cuts its power if it does not shut down in time.
        </label>
      )}
      <MixedModels refusal={forecast.plan?.refusal} allowed={mixed} onChange={setMixed} />
      <Losses forecast={forecast} />
      <TypedCheck action={action} rows={chosen} />
      {chosen.length > 1 && <JobOptions wave="1" failures="0" />}
    </Form>
  );
}
