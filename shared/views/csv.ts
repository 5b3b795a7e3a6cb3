// Cells of CSV files (RFC 4180) that are opened in spreadsheets.

/**
 * A spreadsheet runs a cell that begins like a formula, and an apostrophe makes it text. In some locales a cell also begins after a
 * semicolon or a tab.
 */
export function csvCell(value: string): string {
  const guarded = value.replaceAll(/((?:;|(?<!^)\t)[\s"]*)(?=[=+\-@])/g, "$1'");
  const safe = /^\s*[=+\-@|%\t\r\n\uFF1D\uFF0B\uFF0D\uFF20]/.test(guarded) ? `'${guarded}` : guarded;
  return /[",\r\n]/.test(safe) || safe !== guarded ? `"${safe.replaceAll('"', '""')}"` : safe;
}
