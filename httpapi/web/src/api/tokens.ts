// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { request } from "./http";

/** An API token, without its secret. */
export interface APIToken {
  name: string;
  creator: string;
  role: string;
  /** The role within the present rights of the creator. It is null if the token does not work. */
  effective_role: string | null;
  /** It is null for the whole system. */
  project: string | null;
  state: string;
  /** Why the token does not work, and what to do. */
  problem: string | null;
  created_at: string;
  expires_at: string | null;
  last_used_at: string | null;
  /** The token stops working then, unless its creator signs in again. */
  sign_in_by: string | null;
}

/** A token as the answer that creates it has it. No other answer has the secret. */
export type CreatedToken = APIToken & { token: string };

/** The path of the list. */
export const TOKENS = "x/tokens";

const pathOf = (token: APIToken) => `${TOKENS}/${encodeURIComponent(token.name)}`;

/** Creates a token. Without a project it has the user's scope, and expires_in counts seconds. */
export const createToken = (token: { name: string; role: string; project?: string; expires_in?: number }) =>
  request<CreatedToken>("POST", TOKENS, token);

/** Ends a token at every conductor. */
export const revokeToken = (token: APIToken) => request("DELETE", pathOf(token));

/** Lets a token work again after a restore. */
export const confirmToken = (token: APIToken) => request<APIToken>("POST", `${pathOf(token)}/confirm`);
