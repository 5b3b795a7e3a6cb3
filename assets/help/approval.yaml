chapter: runs
order: 4
screens: [approvals]
title:
  en: Have a second person approve
  ar: أخذ موافقة شخص ثانٍ
when:
  en: Your policy requires two people for a production change. An approval is a signed file, valid for one plan and one run.
  ar: تشترط قواعدك شخصين قبل تغيير الإنتاج. الموافقة ملف موقَّع يصلح لخطة واحدة وتنفيذ واحد.
steps:
  - en: The approver opens **Runbooks**, then the tab **Approve**, and presses **Create a key**.
    ar: يفتح الموافق **الـ runbooks** ثم تبويب **الموافقة**، ويضغط **إنشاء مفتاح**.
    go: '#/approvals'
  - en: Enter their public key in the connection, under **Approvers**.
    ar: أدخل مفتاحه العام في ملف الاتصال تحت **الموافقون**.
  - en: On the plan, press **Save the request**, and send the file to the approver.
    ar: عند الخطة اضغط **حفظ الطلب**، وأرسل إليه الملف.
  - en: They open it, read the plan, and press **Approve and save the file**. You press **Load the approval** and start.
    ar: يفتحه ويقرأ الخطة ثم يضغط **موافقة وحفظ الملف**. بعدها تضغط **تحميل الموافقة** وتبدأ.
commands:
  - run: marsad approval request <runbook> --out request.json
    en: Writes the request.
    ar: يكتب الطلب.
  - run: marsad approval sign request.json --out approval.json --reason <why>
    en: The approver signs it.
    ar: يوقّعه الموافق.
  - run: marsad run <runbook> --approval approval.json
    en: Runs the approved plan.
    ar: ينفّذ الخطة الموافَق عليها.
trouble:
  - en: The approval is rejected. It has expired, it was already used, or the plan has changed. Request a new one.
    ar: رُفضت الموافقة. انتهت مدتها أو استُخدمت أو تغيّرت الخطة. اطلبها مرة أخرى.
keywords: [four-eyes, two-person rule]
more: [docs/runbooks.md#approvals]
