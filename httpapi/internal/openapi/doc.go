// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package openapi turns descriptions of endpoints into an OpenAPI 3.1 document.
//
// The row of an endpoint holds an Operation, whose schemas come from Object, Array, Enum, Map and For. Document reads the descriptions
// without changing them, and sees no handler, request or server. The texts of properties are in properties.txt.
package openapi
