// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/persistence"
)

// productSource is the product's code without its tests.
type productSource struct {
	files     []*ast.File
	paths     []string                 // of the files, from the root of the repository
	constants map[string]*ast.BasicLit // by "package.name"
}

func readProductSource(t *testing.T) *productSource {
	t.Helper()
	s := &productSource{constants: map[string]*ast.BasicLit{}}
	notProduct := []string{"testdata", "storetest", "test", "bench", "bin", ".git"}
	require.NoError(t, filepath.WalkDir("..", func(name string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case e.IsDir() && slices.Contains(notProduct, e.Name()):
			return fs.SkipDir
		case !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go"):
			return nil
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err == nil {
			s.add(file)
			s.paths = append(s.paths, strings.TrimPrefix(name, "../"))
		}
		return err
	}))
	return s
}

func (s *productSource) add(file *ast.File) {
	s.files = append(s.files, file)
	for _, decl := range file.Decls {
		group, ok := decl.(*ast.GenDecl)
		if !ok || group.Tok != token.CONST {
			continue
		}
		for _, spec := range group.Specs {
			constant := spec.(*ast.ValueSpec)
			for i, value := range constant.Values {
				if literal, ok := value.(*ast.BasicLit); ok {
					s.constants[file.Name.Name+"."+constant.Names[i].Name] = literal
				}
			}
		}
	}
}

// text returns the constant text that an expression of a package begins with; "" = none.
func (s *productSource) text(pkg string, e ast.Expr) string {
	literal, _ := e.(*ast.BasicLit)
	switch e := e.(type) {
	case *ast.BinaryExpr:
		return s.text(pkg, e.X)
	case *ast.Ident:
		literal = s.constants[pkg+"."+e.Name]
	case *ast.SelectorExpr:
		literal = s.constants[types.ExprString(e)]
	}
	if literal == nil {
		return ""
	}
	text, _ := strconv.Unquote(literal.Value)
	return text
}

// dataFolder matches the expressions by which the code names the data folder.
var dataFolder = regexp.MustCompile(`^string\((\w+\.)?d(ir)?\)$|(^|\.)[dD]ataDir$`)

// file returns the name that a call joins to the data folder; "" = none.
func (s *productSource) file(pkg string, call *ast.CallExpr) string {
	if types.ExprString(call.Fun) != "filepath.Join" || len(call.Args) < 2 || !dataFolder.MatchString(types.ExprString(call.Args[0])) {
		return ""
	}
	return strings.TrimSuffix(s.text(pkg, call.Args[1]), "*") // of a search pattern
}

// setting returns the ID in the literal of a setting's key; "" = it is none.
func (s *productSource) setting(pkg string, literal *ast.CompositeLit) string {
	fields := map[string]ast.Expr{}
	for _, element := range literal.Elts {
		if field, ok := element.(*ast.KeyValueExpr); ok {
			fields[types.ExprString(field.Key)] = field.Value
		}
	}
	if kind := fields["Kind"]; kind == nil || !strings.HasSuffix(types.ExprString(kind), "KindSetting") {
		return ""
	}
	return s.text(pkg, fields["ID"])
}

// things returns the files, keys and settings that the code names.
func (s *productSource) things() (things []storedThing) {
	for name, literal := range s.constants {
		if strings.HasPrefix(name, "state.Key") && literal.Kind == token.CHAR {
			things = append(things, storedThing{inState, strings.Trim(literal.Value, "'")})
		}
	}
	for _, file := range s.files {
		for n := range ast.Preorder(file) {
			switch n := n.(type) {
			case *ast.CallExpr:
				things = append(things, storedThing{inFolder, s.file(file.Name.Name, n)})
			case *ast.CompositeLit:
				things = append(things, storedThing{asSetting, s.setting(file.Name.Name, n)})
			}
		}
	}
	return slices.DeleteFunc(things, func(x storedThing) bool { return x.name == "" })
}

// The code also names what no short run stores, such as the files of a recovery.
func TestStoredThingsOfTheSourceAreListed(t *testing.T) { // L1
	t.Parallel()
	things := readProductSource(t).things()
	require.Subset(t, things, []storedThing{{inFolder, "RECOVERING"}, {inFolder, "images"}, {inState, "h"}, {asSetting, "doubt"}})
	for _, kind := range persistence.Kinds() {
		things = append(things, storedThing{asKind, kind.Info().Name})
	}
	table := append(storedThings(t), storedThing{asSetting, "large/"}) // this key only names a conflict, and is never written
	missing := slices.DeleteFunc(table.lacks(things), func(x storedThing) bool {
		asFolder := []storedThing{{inFolder, x.name + "/"}} // the code does not tell a folder from a file
		return x.place == inFolder && len(table.lacks(asFolder)) == 0
	})
	assert.Empty(t, missing, unlisted)
}

// Without the kind, code gets the key of a setting only from a row.
func TestStoredSettingsComeFromTheTable(t *testing.T) { // L5
	t.Parallel()
	s := readProductSource(t)
	var naming []string
	for i, file := range s.files {
		for n := range ast.Preorder(file) {
			if name, ok := n.(*ast.Ident); ok && name.Name == "KindSetting" {
				naming = append(naming, s.paths[i])
				break
			}
		}
	}
	assert.ElementsMatch(t, []string{
		"persistence/fact/table.go", "persistence/keys.go", "persistence/kinds.go",
		"persistence/archive/transplant.go", "persistence/state/keys.go", "persistence/state/largeapply.go",
	}, naming, "declare a setting in persistence/fact/table.go, and take its key from that row")
}
