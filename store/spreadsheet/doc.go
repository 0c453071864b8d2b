// Package spreadsheet reads tables as people's spreadsheets save them, and writes tables that come back
// from a spreadsheet as they were.
//
// [Read] takes a workbook (xlsx) or text with separated columns, in any encoding and with any separator that
// spreadsheets write. It skips empty rows, and counts rows, columns, cells and bytes against [Limits] while it reads.
// Workbooks are read by a streaming reader of our own, because excelize, which writes them, unpacks whole parts and
// allocates every cell to the left of a filled one before a caller can count.
//
// [Numbers] and [Dates] read the values of cells for all imports. They look at whole columns first, and refuse a value that can
// still be read in two ways.
//
// Spreadsheets take texts for something else: 0049 for a number, 1-2 for a day, =1+2 for a formula.
// [NewWorkbook] makes cells that are text. CSV cannot say that, so [Kept] puts an apostrophe before such texts,
// and [Plain] takes it away.
package spreadsheet
