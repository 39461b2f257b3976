// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi

import (
	"net/http"
	"regexp"
	"strings"

	"ferrite/node"
	"ferrite/node/inventory/wire"
)

var (
	bmcPassword    = regexp.MustCompile(`^[ -~]{8,16}$`) // some BMCs silently cut a longer one
	bmcPasswordKey = regexp.MustCompile(`^[\w.:/-]{1,64}$`)
)

// setBMCPassword is PUT /v1/x/nodes/{node}/bmc-password. It takes nothing from the query, which proxies log, and no error quotes the body.
func setBMCPassword(r *request, n *node.Node) error {
	body, err := wire.DecodeObject(r.ctx.PostBody())
	m := node.SetBMCPassword{Password: node.Text(body["password"]), Key: node.Text(body["key"])}
	switch {
	case err != nil, len(body) != 2:
		return invalid(`Invalid body: wanted a JSON object with "password" and "key".`)
	case !bmcPassword.MatchString(m.Password):
		return invalid("Invalid password: wanted 8 to 16 printable ASCII characters.")
	case !bmcPasswordKey.MatchString(m.Key), strings.Contains(m.Key, m.Password):
		return invalid("Invalid key: wanted a label of 1 to 64 letters, digits and _.:/- that does not contain the password.")
	}

	return r.submit(n, m, http.StatusAccepted)
}
