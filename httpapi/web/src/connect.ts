// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// The entry point imports this first, so that the server encodes the fleet while the rest of the page starts.

import { challenge } from "./api/http";
import { issuerAnswer } from "./state/session";
import { watchFleet } from "./state/watch";

// An older session must not hide the outcome of a new sign-in.
if (issuerAnswer) challenge.value = "http_basic";
else watchFleet();
