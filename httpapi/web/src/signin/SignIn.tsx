// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { challenge, get, messageOf } from "../api/http";
import type { Me } from "../api/types";
import { issuerAnswer, me } from "../state/session";
import { connectionError } from "../state/watch";
import { Form } from "../ui/Form";
import { Logo } from "../ui/Logo";
import { finishSignIn, readIssuer, startSignIn } from "./company";
import { PasswordForm } from "./PasswordForm";

/** What the page offers, and why the user sees it. */
interface Offer {
  issuer: string;
  refusal: string;
  /** The user of a session that has outlasted a refused sign-in. */
  earlierUser?: string;
}

/** Finishes a company sign-in if the issuer has answered. It returns nothing if that has opened a session. */
async function prepare(): Promise<Offer | undefined> {
  if (!issuerAnswer) return { refusal: challenge.value === "forbidden" ? connectionError.value : "", issuer: await readIssuer() };
  try {
    await finishSignIn(issuerAnswer);
    location.reload();
  } catch (error) {
    const [issuer, earlier] = await Promise.all([readIssuer(), get<Me>("x/me").catch(() => undefined)]);
    return { issuer, refusal: messageOf(error), earlierUser: earlier?.user };
  }
}

/** The company's button. After a session has ended, it asks for that session's project again. */
function CompanyForm() {
  const section = useRef<HTMLDivElement>(null);
  const project = me.value?.project;
  useLayoutEffect(() => section.current!.querySelector("button")!.focus(), []);
  const projectField = (
    <details open={!!project}>
      <summary class="muted">Choose a project</summary>
      <label>
        Project (optional)
        <input name="project" defaultValue={project} autocapitalize="none" spellcheck={false} />
      </label>
    </details>
  );
  return (
    <div class="company" ref={section}>
      <Form submit="Sign in with your company account" onSubmit={startSignIn} more={projectField} />
    </div>
  );
}

function Choices({ issuer, refusal, earlierUser }: Offer) {
  return (
    <>
      {refusal && (
        <p class="error" role="alert">
          {refusal}
        </p>
      )}
      {!refusal && me.value && <p role="status">Your session has ended. Sign in again.</p>}
      {earlierUser && (
        <div class="buttons">
          <p>
            You are still signed in as <bdi>{earlierUser}</bdi>.
          </p>
          <button onClick={() => location.reload()}>Keep that session</button>
        </div>
      )}
      {issuer && (
        <>
          <CompanyForm />
          <h2>Or use a local password</h2>
        </>
      )}
      <PasswordForm secondary={!!issuer} />
    </>
  );
}

/** The page for a visitor without a session, and for one whom the issuer has sent back. */
export function SignIn() {
  const [offer, setOffer] = useState<Offer>();
  useEffect(() => void prepare().then(setOffer), []);
  return (
    <main class="sign-in card">
      <h1 class="inline">
        <Logo />
        Ferrite
      </h1>
      {offer ? <Choices {...offer} /> : <p class="muted">{issuerAnswer ? "Signing in…" : "Loading…"}</p>}
    </main>
  );
}
