// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import { causesOf } from "../api/actions";
import { isRepeat } from "../api/changes";
import { APIError } from "../api/http";
import { RESTORE_POWER, selectorOf, subject } from "../model/actions";
import { groupBy } from "../model/collections";
import { count } from "../model/format";
import { causeText } from "../model/obstacles";
import type { Row } from "../model/row";
import { may, me } from "../state/session";
import { closeDialog, openDialog } from "../ui/Dialog";
import { Field } from "../ui/Form";
import { useOnce } from "../ui/hooks";
import { Confirmation, type Order } from "./Confirmation";
import { perform, type Values } from "./perform";

const forceAfter = ({ force_after }: Values) => (force_after ? { force_after: Number(force_after) } : {});

/** The dialog of a soft power-off. */
export function ShutdownForm({ order }: { order: Order }) {
  const send = (values: Values) => perform(order.action, order.rows, forceAfter(values), values).then(closeDialog);
  return (
    <Confirmation order={order} planArgs={() => ({})} onSubmit={send}>
      <Field name="force_after" label="Cut the power after so many seconds" type="number" min={1} />
    </Confirmation>
  );
}

/** The dialog of an emergency stop. */
export function StopForm({ order }: { order: Order }) {
  async function send(values: Values) {
    const action = values.force_after ? { ...order.action, target: "soft power off" } : order.action;
    await perform(action, order.rows, { keep_off: values.keep_off, ...forceAfter(values) }, values).catch((error) => {
      // An earlier request without an answer may have stopped them.
      throw error instanceof APIError && error.unchanged && !isRepeat() ? new Error(`No machine was stopped. ${error.message}`) : error;
    });
    closeDialog();
  }

  // The plan does not depend on the reason.
  return (
    <Confirmation order={order} planArgs={() => ({ keep_off: "a reason" })} onSubmit={send}>
      <Field name="keep_off" label="Reason" required />
      <Field name="force_after" label="Seconds to shut down before the power is cut" type="number" min={1} placeholder="none: cut it now" />
    </Confirmation>
  );
}

/** The dialog of a restore. It always names its reason, so that it ends no stop that has come since. */
export function RestoreForm({ order }: { order: Order }) {
  const { data, error } = useOnce(() => causesOf("kept_off", selectorOf(order.rows)));
  const stops = groupBy(data?.causes ?? [], (cause) => cause.reason);
  const [picked, setPicked] = useState<string>();
  const reason = stops.size === 1 ? data!.causes[0].reason : picked;
  const send = (values: Values) => perform(order.action, order.rows, { reason }, values).then(closeDialog);
  return (
    <Confirmation order={order} incomplete={!reason} planArgs={() => (reason ? { reason } : undefined)} onSubmit={send}>
      {error && <p class="error">{error}</p>}
      {data && stops.size === 0 && <p>No emergency stop keeps {subject(order.rows)} off.</p>}
      {stops.size > 1 && <p>Choose the reason that ends.</p>}
      {[...stops].map(([text, causes]) => (
        <label class="inline cause">
          <input type="radio" name="cause" checked={text === reason} onChange={() => setPicked(text)} />
          {causes.map(causeText).join("; ")}
        </label>
      ))}
      {data?.omitted && <p class="muted">To see {count(data.omitted, "more reason")}, select fewer nodes.</p>}
    </Confirmation>
  );
}

/** Opens that dialog for machines that are kept off, if the user may restore them. */
export function RestoreButton({ rows }: { rows: Row[] }) {
  const order = { action: RESTORE_POWER, rows, refused: [], skipped: 0 };
  if (!me.value?.system || !may(RESTORE_POWER.rule)) return null;
  return (
    <button type="button" onClick={() => openDialog(`${RESTORE_POWER.label}: ${subject(rows)}`, <RestoreForm order={order} />)}>
      Restore power…
    </button>
  );
}
