// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cmdutil

import (
	"context"
	"io"
	"net/http"

	"github.com/spf13/cobra"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/ui"
)

// Report completes a command without arguments that makes one request, and prints the answer as text, or raw as JSON or YAML.
func Report[T any](a *API, c *cobra.Command, request func(*client.Client, context.Context) (T, error), raw func(T) []byte, text func(io.Writer, T)) *cobra.Command {
	var output string
	c.Args = NoArgs
	c.RunE = a.Run(func(c *cobra.Command, api *client.Client, _ []string) error {
		answer, err := request(api, c.Context())
		switch {
		case client.Status(err) == http.StatusUnauthorized, client.Status(err) == http.StatusConflict:
			return Explain(err, a)
		case err != nil:
			return err
		case output != "table":
			return ui.PrintRaw(c.OutOrStdout(), raw(answer), output)
		}
		text(c.OutOrStdout(), answer)
		return nil
	})
	BindAPI(c, a)
	OutputFlag(c, &output, "table", "json", "yaml")
	return c
}
