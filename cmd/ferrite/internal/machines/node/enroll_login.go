// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"net/http"
	"os"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
)

// borrowLogin takes --user and --password-file as the login of the BMCs of --bmc if there is no other, and if they cannot be meant
// for the API. An API password must never be sent to BMCs.
func (e *enrollment) borrowLogin(c *cobra.Command, a *cmdutil.API) {
	given := c.Flags().Changed
	hasBMCLogin, hasAPILogin := e.user != "" || e.passwordFile != "", given("user") && given("password-file")
	if e.bmcs == "" || hasBMCLogin || !hasAPILogin {
		return
	}
	if values, err := e.defaults(); err != nil || values["bmc_password"] != nil {
		return
	}
	probe := func(flags *cmdutil.API, opts ...client.Option) error {
		api, err := flags.Client(opts...)
		if err != nil {
			return err
		}
		defer api.Close()
		return api.Do(c.Context(), http.MethodGet, "/v1/nodes?limit=1", nil, nil)
	}
	without := *a
	without.User, without.PasswordFile = os.Getenv("FERRITE_API_USER"), ""
	noAuth := probe(&without, client.WithBasicAuth("", ""), client.WithToken("")) == nil
	if noAuth || probe(&without) == nil && client.Status(probe(a, client.WithToken(""))) == http.StatusUnauthorized {
		e.user, e.passwordFile = a.User, a.PasswordFile
		*a = without
		fmt.Fprintln(c.ErrOrStderr(), "--user and --password-file are not an API login here: using them as --bmc-user and --bmc-password-file")
	}
}
