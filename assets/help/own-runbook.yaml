chapter: runs
order: 5
screens: [editor, runbooks]
title:
  en: Write a runbook of your own
  ar: كتابة runbook خاص بك
when:
  en: Your team has a written procedure. As a runbook, it checks the servers, guides you through the steps and keeps a record.
  ar: لدى فريقك إجراء مكتوب في مستند. عندما يصير runbook يفحص الخوادم ويقود عبر الخطوات ويحفظ سجلًا.
steps:
  - en: Open **Runbooks**, and press **Write your own**. Start from a template or a copy.
    ar: افتح **الـ runbooks** واضغط **كتابة runbook خاص**. ابدأ من قالب أو من نسخة.
    go: '#/editor'
  - en: Edit the text. Errors and a preview appear beside it.
    ar: عدّل النص. ترى بجانبه أخطاءه وكيف يراه القارئ.
  - en: Press **Save**, then **Show its plan**.
    ar: اضغط **حفظ** ثم **عرض خطته**.
commands:
  - run: marsad runbook new own.evening
    en: Creates a runbook file.
    ar: يبدأ ملفًا جديدًا.
  - run: marsad runbook check <file>
    en: Lists each error with its line and column.
    ar: يذكر كل خطأ مع سطره وعموده.
trouble:
  - en: A local command is blocked. The connection must allow local commands, and must not be read-only.
    ar: رُفض أمر على هذا الجهاز. يجب أن يسمح ملف الاتصال بهذه الأوامر، وألا يكون للقراءة فقط.
next: [run-a-runbook]
more: [docs/runbook-files.md]
