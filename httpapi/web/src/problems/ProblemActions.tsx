// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { request } from "../api/http";
import { count } from "../model/format";
import { announce } from "../state/notice";
import { may } from "../state/session";
import { closeDialog, openDialog } from "../ui/Dialog";
import { CountCheck, Form } from "../ui/Form";
import { edits, type Scope } from "./useProblems";

/** The problems that a request changes. Until spares those that began or became worse after the page had read them. */
interface Choice extends Scope {
  cause: string;
  id?: string;
  until: string;
}

/** Some problems of one cause, as the page shows them. */
interface Subject {
  choice: Choice;
  hosts: string;
  total: number;
  acknowledged: number;
}

const VERBS = {
  acknowledge: {
    label: "Acknowledge",
    done: "acknowledged",
    effect: "An acknowledged problem stays in the list and counts for health, but raises no alert until it becomes worse.",
  },
  unacknowledge: {
    label: "Take back",
    done: "no longer acknowledged",
    effect: "The note is removed, and the problem raises alerts again.",
  },
  close: {
    label: "Close",
    done: "closed",
    effect:
      "Close what cannot end by itself: a logged error after the repair, or a part that was taken out on purpose. " +
      "A fault that the BMC still shows comes back.",
  },
};
type Verb = keyof typeof VERBS;

function ChangeForm({ verb, subject, size }: { verb: Verb; subject: Subject; size: number }) {
  const { label, done, effect } = VERBS[verb];

  async function send({ note }: Record<string, string>) {
    // An earlier acknowledgement keeps its note.
    const unacknowledged = verb === "acknowledge" || subject.choice.unacknowledged;
    const answer = request<{ problems: number }>("POST", `x/problems/${verb}`, { ...subject.choice, unacknowledged, note });
    const { problems } = await answer.finally(() => edits.value++);
    if (!problems) throw new Error("Nothing was changed, because the list has changed meanwhile. Cancel and look at it again.");
    closeDialog();
    announce(`${count(problems, "problem")} ${done}.${problems < size ? " The others have changed meanwhile." : ""}`);
  }

  return (
    <Form submit={`${label} ${count(size, "problem")}`} onSubmit={send} onCancel={closeDialog}>
      <p class="mono brief">{subject.hosts}</p>
      <p class="muted">{effect}</p>
      {verb === "acknowledge" && subject.acknowledged > 0 && <p class="muted">Those that are acknowledged already keep their notes.</p>}
      {verb === "acknowledge" && (
        <label>
          Note for others, such as a ticket number
          <input name="note" maxLength={500} autocomplete="off" />
        </label>
      )}
      {verb === "close" && size > 1 && <CountCheck count={size} />}
    </Form>
  );
}

/** The buttons that change problems, for a user who may. */
export function ProblemActions(subject: Subject) {
  if (!may("node:problems:update")) return null;
  const { choice, total, acknowledged } = subject;
  const sizes: [Verb, number][] = [
    ["acknowledge", total - acknowledged],
    ["unacknowledge", acknowledged],
    ["close", total],
  ];
  const offered = sizes.filter(([, size]) => size > 0);
  return (
    <div class="buttons">
      {/* The keys are positions, so that the focus stays on a button whose opposite replaces it. */}
      {offered.map(([verb, size], n) => {
        const title = `${VERBS[verb].label} “${choice.cause}”`;
        return (
          <button
            key={n}
            aria-label={choice.id ? `${title} of ${subject.hosts}` : title}
            onClick={() => openDialog(title, <ChangeForm verb={verb} subject={subject} size={size} />)}
          >
            {VERBS[verb].label}
          </button>
        );
      })}
    </div>
  );
}
