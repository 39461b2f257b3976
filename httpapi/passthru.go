// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"net/http"

	"ferrite/httpapi/wire"
	"ferrite/node"
)

// callPassthru calls a vendor method that the node's driver defines.
func callPassthru(r *request, n *node.Node, method node.PassthruMethod) error {
	if r.method() != method.HTTP {
		return invalid("The method %s does not support HTTP %s", method.Name, r.method())
	}
	args, err := r.arguments(append([]string{"method"}, method.Arguments...)...)
	if err != nil {
		return err
	}
	reply, err := r.do(n.UUID, node.Passthru{Method: method.Name, Args: args})
	switch result, _ := reply.(node.PassthruResult); {
	case err != nil:
		return err
	case method.Async:
		r.empty(http.StatusAccepted)
	case len(result.Value) == 0:
		r.json(http.StatusOK, append(r.buffer(), "null"...))
	default:
		r.json(http.StatusOK, wire.AppendValue(r.buffer(), result.Value))
	}
	return nil
}
