// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { render } from "preact";
import { App } from "./shell/App";
import { startPolling } from "./state/polled";
import { watchFleet } from "./state/watch";
import "./styles/index.css";

watchFleet();
startPolling();
render(<App />, document.getElementById("app")!);
