// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cmdutil

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync/atomic"

	"github.com/spf13/cobra"

	"ferrite/internal/cli/ui"
)

// Env is what a command knows of its process. Package main passes it to every command group.
type Env struct {
	// Version is the version of this binary.
	Version string
	// OnAbort holds the cleanup to run when a second signal ends the process: the demo removes its folder.
	OnAbort atomic.Pointer[func()]
	// OnHangup holds the SIGHUP handler of a service, which reloads the settings. Without one, SIGHUP means that the terminal is gone.
	OnHangup atomic.Pointer[func()]
}

// API returns an empty address of the API, which Bind ties to a command's flags.
func (e *Env) API() *API { return &API{version: e.Version} }

// Confirm asks for confirmation of an irreversible action. A non-interactive user must pass --yes.
func Confirm(c *cobra.Command, yes bool, question string) error {
	if yes {
		return nil
	}
	return Ask(c, question, "this cannot be undone")
}

// Ask returns an error unless the user answers yes. Without a terminal the error gives the reason for the question.
func Ask(c *cobra.Command, question, reason string) error {
	in, out := c.InOrStdin(), c.ErrOrStderr()
	if w, ok := in.(io.Writer); !ok || !ui.IsTerminal(out) || !ui.IsTerminal(w) {
		return Usagef("%s: say --yes to do so (nobody can be asked here)", reason)
	}
	fmt.Fprintf(out, "%s [y/N] ", question)
	line, err := bufio.NewReader(in).ReadString('\n')
	if err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	if answer := strings.ToLower(strings.TrimSpace(line)); answer != "y" && answer != "yes" {
		return errors.New("nothing was changed: the answer was not yes")
	}
	return nil
}
