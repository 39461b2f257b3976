// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package errcode lists the codes by which programs tell errors apart, and says whether a repeat can help.
//
// Most refusals get their code from their kind or status. A cause that a program must tell from others names its own:
//
//	return errcode.Mark(errcode.UnknownImage, err)
//
// A code is a plain string, because public packages carry it. A released code keeps its name and meaning.
// The list does not change after the program's start, so everything is safe for concurrent use.
package errcode
