@echo off
rem The command line of an installed Marsad: its own engine on its own Node.
"%~dp0..\node_modules\node\bin\node.exe" "%~dp0..\main\cli\marsad.mjs" %*
