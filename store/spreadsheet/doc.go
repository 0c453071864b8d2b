// Package spreadsheet reads tables as people's spreadsheets save them, and writes tables that survive a round trip
// through a spreadsheet.
//
// [Read] takes a workbook (xlsx) or text with separated columns, in any encoding and with any separator that
// spreadsheets write. It skips empty rows, and counts rows, columns, cells and bytes against [Limits] while it reads.
// Workbooks are read by a streaming reader of our own, because excelize, which writes them, unpacks whole parts and
// allocates every cell to the left of a filled one before a caller can count.
//
// [Numbers] and [Dates] read the values of cells for all imports. They look at whole columns first, and refuse a value
// that is still ambiguous.
//
// Spreadsheets reinterpret texts: 0049 as a number, 1-2 as a date, =1+2 as a formula. [NewWorkbook] makes cells that
// are text. CSV cannot say that, so [Escape] puts an apostrophe before such texts, and [Unescape] removes it.
package spreadsheet
