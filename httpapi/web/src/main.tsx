// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import "./connect";
import { render } from "preact";
import { App } from "./shell/App";
import { startPolling } from "./state/polled";
import "./styles/index.css";

startPolling();
render(<App />, document.getElementById("app")!);
