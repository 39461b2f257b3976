// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Command terraform is Ferrite's provider for Terraform and OpenTofu; docs/reference/TERRAFORM.md describes its use.
//
// It is a module of its own, so that Ferrite does not depend on the plugin framework. "make provider" installs it, and
// "make opentofu" tests it.
package main

import (
	"cmp"
	"context"
	"log"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"

	"github.com/hashicorp/terraform-plugin-framework/providerserver"

	"ferrite/terraform/internal/machine"
	"ferrite/terraform/internal/provider"
)

func main() {
	// A canceled CI job signals the whole process group. Terraform then stops the work, and needs its results.
	signal.Ignore(syscall.SIGTERM)

	journal := machine.OpenJournal(filepath.Join(cmp.Or(os.Getenv("TF_DATA_DIR"), ".terraform"), "ferrite"))

	// The address names no registry, where a stranger could publish under it.
	options := providerserver.ServeOpts{Address: "localhost/ferrite/ferrite"}
	if err := providerserver.Serve(context.Background(), provider.New(journal), options); err != nil {
		log.Fatal(err)
	}
	journal.Close()
}
