// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path"
	"strings"
)

const (
	module         = "ferrite"
	sequentialLine = "//racelist:sequential"
)

// pkg is what the source of one folder shows, whatever its build tags are.
type pkg struct {
	code, tests traits
	tested      bool // it has test files
}

// traits is what some files do.
type traits struct {
	imports            []string
	starts             bool // they start goroutines
	shares             bool // they have a lock, a channel or an atomic value
	skipsWhenShort     bool
	declaredSequential bool
}

func (t *traits) concurrent() bool { return t.starts || t.shares }

// read parses the packages of the module, by import path.
func read(tree fs.FS) (map[string]*pkg, error) {
	packages := map[string]*pkg{}
	err := fs.WalkDir(tree, ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && name != "." && holdsNoPackages(name):
			return fs.SkipDir
		case d.IsDir() || path.Ext(name) != ".go":
			return nil
		}
		text, err := fs.ReadFile(tree, name)
		if err != nil {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, text, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		importPath := path.Join(module, path.Dir(name))
		if packages[importPath] == nil {
			packages[importPath] = &pkg{}
		}
		p := packages[importPath]
		into := &p.code
		if strings.HasSuffix(name, "_test.go") {
			into, p.tested = &p.tests, true
		}
		ast.Inspect(file, into.note)
		return nil
	})
	return packages, err
}

func holdsNoPackages(folder string) bool {
	base := path.Base(folder)
	return folder == "bin" || base == "testdata" || strings.HasPrefix(base, ".")
}

// note records what one node of the syntax shows.
func (t *traits) note(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.Comment:
		t.declaredSequential = t.declaredSequential || n.Text == sequentialLine
	case *ast.ImportSpec:
		t.imports = append(t.imports, strings.Trim(n.Path.Value, `"`))
	case *ast.GoStmt:
		t.starts = true
	case *ast.ChanType:
		t.shares = true
	case *ast.SelectorExpr:
		t.noteName(n)
	}
	return true
}

// noteName records the use of a name of another package, or of a method.
func (t *traits) noteName(n *ast.SelectorExpr) {
	from, name := "", n.Sel.Name
	if x, ok := n.X.(*ast.Ident); ok {
		from = x.Name
	}
	switch {
	case name == "Go", name == "AfterFunc", from == "httptest":
		t.starts = true
	case from == "sync" && strings.HasPrefix(name, "OnceValue"): // a constant that is computed late
	case from == "sync", from == "atomic":
		t.shares = true
	case from == "slow" && name == "Test", from == "testing" && name == "Short":
		t.skipsWhenShort = true
	}
}
