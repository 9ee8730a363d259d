// The patterns are relative to the root of the repository, where lint.sh runs ESLint.
import js from "@eslint/js";
import globals from "globals";

export default [
  js.configs.recommended,
  {files: ["reports/page/**/*.js"], languageOptions: {sourceType: "script", globals: globals.browser}},
  {files: ["test/{grpc,oracle/pulls,oracle/starters}/**/*.js"], languageOptions: {globals: globals.node}},
  {files: ["test/oracle/starters/**/*.js"], languageOptions: {parserOptions: {ecmaFeatures: {jsx: true}}}},
  {files: ["test/oracle/visits/*.js"], languageOptions: {globals: {open: "readonly", __ENV: "readonly"}}},
];
