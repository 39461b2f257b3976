// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { render } from "preact";

render(<h1>Ferrite</h1>, document.body);
