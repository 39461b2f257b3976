// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { signIn } from "../state/session";
import { connectionError } from "../state/watch";
import { Form } from "../ui/Form";
import { Logo } from "./Logo";

/** The page for a visitor without a session. */
export function SignIn({ strategy }: { strategy: string }) {
  return (
    <main class="sign-in card">
      <h1 class="inline">
        <Logo />
        Ferrite
      </h1>
      {strategy === "forbidden" && <p class="error">{connectionError.value}</p>}
      {strategy === "keystone" ? (
        <p>
          This conductor takes Keystone tokens. The dashboard can only sign in users of <code>http_basic</code>.
        </p>
      ) : (
        <Form submit="Sign in" onSubmit={({ user, password }) => signIn(user, password)}>
          <label>
            User
            <input name="user" required autofocus autocomplete="username" autocapitalize="none" />
          </label>
          <label>
            Password
            <input name="password" type="password" required autocomplete="current-password" />
          </label>
        </Form>
      )}
    </main>
  );
}
