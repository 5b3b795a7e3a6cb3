chapter: runs
order: 4
screens: [approvals]
title:
  en: Have a second person approve
  ar: أخذ موافقة شخص ثانٍ
when:
  en: Your policy requires two people for a production change. An approval is signed, and valid for one plan and one run.
  ar: تشترط قواعدك شخصين قبل تغيير الإنتاج. الموافقة موقَّعة وتصلح لخطة واحدة وتنفيذ واحد.
steps:
  - en: The approver opens **Runbooks**, then the tab **Approve**, and presses **Create a key**.
    ar: يفتح الموافق **الـ runbooks** ثم تبويب **الموافقة**، ويضغط **إنشاء مفتاح**.
    go: '#/approvals'
  - en: Enter their public key in the connection, under **Approvers**.
    ar: أدخل مفتاحه العام في ملف الاتصال تحت **الموافقون**.
  - en: On the plan, press **Request approval**. The request travels through the backup store, and stays open for 24 hours.
    ar: عند الخطة اضغط **طلب الموافقة**. يمر الطلب عبر مخزن النسخ، ويبقى مفتوحًا 24 ساعة.
  - en: They press **Review the plan** on the Overview, and then **Approve**. Your run starts if its plan is still open.
    ar: يضغط الموافق **مراجعة الخطة** في النظرة العامة ثم **موافقة**. يبدأ تنفيذك إذا كانت خطته ما زالت مفتوحة.
  - en: Without a shared store, press **Save the request**, send the file, and press **Load the approval** when it comes back.
    ar: إذا لم يكن لديكم مخزن مشترك فاضغط **حفظ الطلب** وأرسل الملف، ثم اضغط **تحميل الموافقة** حين يعود.
commands:
  - run: marsad run <runbook> --wait-for-approval 30m
    en: Sends the request, and runs the plan once it is signed.
    ar: يرسل الطلب، وينفّذ الخطة بعد توقيعه.
  - run: marsad approval list
    en: Lists the open requests.
    ar: يعرض الطلبات المفتوحة.
  - run: marsad approval sign <id> --reason <why>
    en: The approver signs one.
    ar: يوقّع الموافق أحدها.
  - run: marsad approval request <runbook> --out request.json
    en: Writes the request to a file instead.
    ar: يكتب الطلب في ملف بدل إرساله.
  - run: marsad approval sign request.json --out approval.json --reason <why>
    en: The approver signs that file.
    ar: يوقّع الموافق ذلك الملف.
  - run: marsad run <runbook> --approval approval.json
    en: Runs the approved plan.
    ar: ينفّذ الخطة الموافَق عليها.
trouble:
  - en: The approval is rejected. It has expired, it was already used, or the plan has changed. Request a new one.
    ar: رُفضت الموافقة. انتهت مدتها أو استُخدمت أو تغيّرت الخطة. اطلبها مرة أخرى.
keywords: [four-eyes, two-person rule]
more: [docs/runbooks.md#approvals]
