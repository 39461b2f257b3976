// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cmdutil

import (
	"bufio"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"ferrite/cmd/ferrite/internal/cli/ui"
)

// Confirm asks for confirmation of an irreversible action. A non-interactive user must pass --yes.
func Confirm(c *cobra.Command, yes bool, question string) error {
	if yes {
		return nil
	}
	return Ask(c, question, "this cannot be undone")
}

// Ask returns an error unless the user answers yes. Without a terminal the error gives the reason for the question.
func Ask(c *cobra.Command, question, reason string) error {
	if !ui.CanAnswer(c.InOrStdin(), c.ErrOrStderr()) {
		return Usagef("%s: add --yes to confirm (there is no terminal to ask on)", reason)
	}
	return Prompt(c, question)
}

// Prompt is Ask for a caller who knows that somebody can answer. Ctrl-C counts as no.
func Prompt(c *cobra.Command, question string) error {
	fmt.Fprintf(c.ErrOrStderr(), "%s [y/N] ", question)
	typed := make(chan string, 1)
	go func() { // a signal does not end the read
		line, _ := bufio.NewReader(c.InOrStdin()).ReadString('\n')
		typed <- line
	}()
	var line string
	select {
	case line = <-typed:
	case <-c.Context().Done():
	}
	if !strings.HasSuffix(line, "\n") {
		fmt.Fprintln(c.ErrOrStderr())
	}
	if answer := strings.ToLower(strings.TrimSpace(line)); answer != "y" && answer != "yes" {
		return errors.New("nothing was changed: the answer was not yes")
	}
	return nil
}
