// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import { authStrategy } from "../api/http";
import { signIn } from "../state/session";
import { connectionError } from "../state/watch";
import { Form } from "../ui/Form";
import { Logo } from "./Logo";

/** The user's domain, and what the token is for. */
function KeystoneScope() {
  const [system, setSystem] = useState(false);
  return (
    <>
      <label>
        Domain
        <input name="domain" placeholder="Default" autocapitalize="none" />
      </label>
      <label>
        Scope
        <select name="system" onChange={(event) => setSystem(event.currentTarget.value !== "")}>
          <option value="">A project's nodes</option>
          <option value="all">The whole system</option>
        </select>
      </label>
      {!system && (
        <>
          <label>
            Project
            <input name="project" required autocapitalize="none" />
          </label>
          <label>
            Project's domain
            <input name="project_domain" placeholder="The same as the user's" autocapitalize="none" />
          </label>
        </>
      )}
    </>
  );
}

/** The page for a visitor without a session. */
export function SignIn({ strategy }: { strategy: string }) {
  return (
    <main class="sign-in card">
      <h1 class="inline">
        <Logo />
        Ferrite
      </h1>
      {strategy === "forbidden" && <p class="error">{connectionError.value}</p>}
      <Form submit="Sign in" onSubmit={signIn}>
        <label>
          User
          <input name="user" required autofocus autocomplete="username" autocapitalize="none" />
        </label>
        <label>
          Password
          <input name="password" type="password" required autocomplete="current-password" />
        </label>
        {authStrategy.value === "keystone" && <KeystoneScope />}
      </Form>
    </main>
  );
}
