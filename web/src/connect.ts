// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// The entry point imports this first, so that the server encodes the fleet while the rest of the page starts.

import { watchFleet } from "./state/watch";

watchFleet();
