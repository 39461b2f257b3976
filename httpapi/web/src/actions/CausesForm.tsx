// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useRef, useState } from "preact/hooks";
import { causesOf } from "../api/actions";
import { get } from "../api/http";
import type { Cause, NodeObstacles } from "../api/types";
import { selectorOf, subject } from "../model/actions";
import { count } from "../model/format";
import { causeText } from "../model/obstacles";
import type { Row } from "../model/row";
import { announce } from "../state/notice";
import { me } from "../state/session";
import { closeDialog, Statement } from "../ui/Dialog";
import { Form } from "../ui/Form";
import { useOnce } from "../ui/hooks";
import { Confirmation, type Order } from "./Confirmation";
import { perform, type Values } from "./perform";
import { RestoreButton } from "./StopForms";

const isOwn = ({ author }: Cause) => author === (me.value?.user || "anonymous");

/** Reports whether a job can name a cause. It knows only those that people have set. */
const hasName = ({ kind, author, reason }: Cause) => ["batch", "operator"].includes(kind) && !!(author || reason);

const argsOf = ({ author, reason }: Cause) => ({ author, reason });

/** Stands for the list if there are no causes. An available node that is kept off only looks as if it were in maintenance. */
function NoCause({ rows }: { rows: Row[] }) {
  const keptOff = rows.filter((row) => row.keptOff);
  return (
    <Statement>
      <p>There is no maintenance to end.{keptOff.length > 0 && ` An emergency stop keeps ${subject(keptOff)} off.`}</p>
      <p>{keptOff.length > 0 && <RestoreButton rows={keptOff} />}</p>
    </Statement>
  );
}

function OneNode({ order: { action, rows } }: { order: Order }) {
  const { data, error } = useOnce(() => get<NodeObstacles>(`x/nodes/${rows[0].uuid}/obstacles`));
  const causes = data?.obstacles.flatMap(({ kind, causes = [] }) => (kind === "maintenance" ? causes : [])) ?? [];
  const likely = causes.length === 1 ? causes : causes.filter(isOwn);
  const [picked, setPicked] = useState<Cause>();
  const chosen = picked ?? (likely.length === 1 ? likely[0] : undefined);
  const mayBeInUse = chosen?.kind === "may_be_in_use";

  async function end() {
    await perform(action, rows, { kind: chosen!.kind, ...argsOf(chosen!), even_if_in_use: mayBeInUse });
    if (causes.length > 1) announce(`One cause has ended. ${rows[0].name} stays in maintenance.`);
    closeDialog();
  }

  if (data && causes.length === 0) return <NoCause rows={rows} />;
  return (
    <Form submit={mayBeInUse ? "Clear it anyway" : "End it"} danger={mayBeInUse} disabled={!chosen} onCancel={closeDialog} onSubmit={end}>
      {error && <p class="error">{error}</p>}
      {causes.length > 1 && <p>Choose the cause that ends. The node stays in maintenance for the others.</p>}
      {causes.map((cause) => (
        <label class="inline cause">
          <input type="radio" name="cause" checked={cause === chosen} onChange={() => setPicked(cause)} />
          {causeText(cause)}
        </label>
      ))}
      {mayBeInUse && <p class="error">Check the machine first. Without maintenance, anybody can deploy it, which overwrites its system.</p>}
    </Form>
  );
}

function SeveralNodes({ order }: { order: Order }) {
  const { data, error } = useOnce(() => causesOf("maintenance", selectorOf(order.rows)));
  const causes = data?.causes ?? [];
  const [all, setAll] = useState(false);
  const [picked, setPicked] = useState<Cause[]>();
  const chosen = picked ?? causes.filter(isOwn);
  const toggle = (cause: Cause) => setPicked(causes.filter((other) => chosen.includes(other) !== (other === cause)));
  // A job ends one cause, or all. Only a single job has a plan.
  const requests = all ? [{}] : chosen.map(argsOf);
  const sent = useRef(new Set<string>());

  async function end(values: Values) {
    // After an error, the dialog's idempotency key belongs to the job that has failed to start.
    for (const args of requests.filter((args) => !sent.current.has(JSON.stringify(args)))) {
      await perform(order.action, order.rows, args, values);
      sent.current.add(JSON.stringify(args));
    }
    closeDialog();
  }

  if (data && causes.length === 0) return <NoCause rows={order.rows} />;
  return (
    <Confirmation order={order} incomplete={requests.length === 0} planArgs={() => (requests[1] ? undefined : requests[0])} onSubmit={end}>
      {error && <p class="error">{error}</p>}
      <p>Choose the causes that end. A node stays in maintenance for its others.</p>
      {causes.map((cause) => (
        <label class="inline cause">
          <input type="checkbox" checked={all || chosen.includes(cause)} disabled={all || !hasName(cause)} onChange={() => toggle(cause)} />
          {causeText(cause)}
        </label>
      ))}
      {data?.omitted && <p class="muted">To see {count(data.omitted, "more cause")}, select fewer nodes.</p>}
      <label class="inline cause">
        <input type="checkbox" checked={all} onChange={() => setAll(!all)} />
        All causes, whoever has set them
      </label>
    </Confirmation>
  );
}

/** The dialog that ends a maintenance. It lists the causes, and chooses the user's own. */
export const CausesForm = ({ order }: { order: Order }) =>
  order.rows.length === 1 ? <OneNode order={order} /> : <SeveralNodes order={order} />;
